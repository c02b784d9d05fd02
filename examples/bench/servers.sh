#!/usr/bin/env bash
# Compares etcd 3.7 with Raftwire's etcd, started by java -jar and by its launcher, and prints a Markdown table.
# Each has three member processes with etcd's default durability; the client is etcd's benchmark tool.
# Requires Linux and Go, and takes about a quarter of an hour on two cores.
#
#   mvn -q package -DskipTests && examples/bench/servers.sh
#
#   PERCENT  scales the numbers of requests and rounds; default 100, and 2 for a quick check
#   PORT     the first of 60 ports; default 23790
#   TOOLS    a directory with etcd and benchmark; by default they are built
set -euo pipefail
export LC_ALL=C
cd "$(dirname "$0")"
export RAFTWIRE_ETCD_JAR=${RAFTWIRE_ETCD_JAR:-$PWD/../etcd/target/raftwire-etcd.jar}
[ -e "$RAFTWIRE_ETCD_JAR" ] || { echo "no $RAFTWIRE_ETCD_JAR (expected: mvn package -DskipTests)" >&2; exit 1; }
percent=${PERCENT:-100}
rounds=$((percent < 100 ? 1 : 3))
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT

tools=${TOOLS:-$work}
[ -n "${TOOLS:-}" ] || (cd src/main/go/servers
  go build -o "$tools/etcd" go.etcd.io/etcd/server/v3
  go build -o "$tools/benchmark" go.etcd.io/etcd/v3/tools/benchmark)
export RAFTWIRE_ETCD_CACHE=$work/cache
../etcd/bin/raftwire-etcd archive >/dev/null

contenders=(etcd jar launcher)
declare -A pids endpoints ports
for i in "${!contenders[@]}"; do ports[${contenders[i]}]=$((${PORT:-23790} + 20 * i)); done

# Each of these replaces its shell with a member.
etcd() { exec "$tools/etcd" "$@"; }
jar() { exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" -jar "$RAFTWIRE_ETCD_JAR" "$@"; }
launcher() { exec ../etcd/bin/raftwire-etcd "$@"; }

# cpu NAME: prints the CPU time of a contender's members, in seconds.
cpu() {
  awk -v hz="$(getconf CLK_TCK)" '{ ticks += $14 + $15 } END { print ticks / hz }' $(printf '/proc/%s/stat ' ${pids[$1]})
}

megabytes() {
  awk '/VmRSS/ { sum += $2 } END { print sum / 1024 }' $(printf '/proc/%s/status ' ${pids[$1]})
}

# request ENDPOINTS ARGUMENTS...: runs the benchmark tool, and fails if a request has failed.
request() {
  timeout 300 "$tools/benchmark" --endpoints "$@" >"$work/report" 2>/dev/null && ! grep -A5 'Error distribution' "$work/report" >&2
}

# start NAME MEMBERS: starts a new cluster, and records the time and the CPU time until its first put.
start() {
  local name=$1 port=${ports[$1]} begin=$EPOCHREALTIME i all= clients=
  for ((i = 0; i < $2; i++)); do all+=m$i=http://127.0.0.1:$((port + 10 + i)),; done
  pids[$name]=
  for ((i = 0; i < $2; i++)); do
    local client=http://127.0.0.1:$((port + i)) peer=http://127.0.0.1:$((port + 10 + i))
    "$name" --name m$i --data-dir "$work/$name.data/$i" --initial-cluster "${all%,}" \
      --listen-client-urls $client --advertise-client-urls $client \
      --listen-peer-urls $peer --initial-advertise-peer-urls $peer >"$work/$name$i.log" 2>&1 &
    pids[$name]+=" $!"
    clients+=$client,
  done
  endpoints[$name]=${clients%,}
  # gRPC would wait a second after a refused connection.
  until (: </dev/tcp/127.0.0.1/$port) 2>/dev/null && request 127.0.0.1:$port put --total 1 2>/dev/null; do
    for i in ${pids[$name]}; do kill -0 "$i" || { tail "$work/$name"?.log >&2; exit 1; }; done
    sleep 0.05
  done
  awk "BEGIN { print $EPOCHREALTIME - $begin, $(cpu "$name") }" >>"$work/$name.samples"
}

stop() {
  { kill -KILL ${pids[$1]} && wait ${pids[$1]}; } 2>/dev/null || true
  rm -rf "$work/$1.data"
}

# measure NAME REQUESTS ARGUMENTS...: records requests per second, p99 in ms, and CPU time per request in µs.
measure() {
  local name=$1 total=$((($2 * percent + 99) / 100)) before
  shift 2
  before=$(cpu "$name")
  request "${endpoints[$name]}" "$@" --total $total || { echo "$name failed: $*" >&2; exit 1; }
  awk -v total=$total -v before="$before" -v after="$(cpu "$name")" '
    /Requests\/sec/ { rate = $2 }
    /Slowest/ || / 99% in/ { p99 = $(NF - 1) }
    END { print rate, p99 * 1000, (after - before) * 1e6 / total }' "$work/report" >>"$work/$name.samples"
}

# row LABEL FORMAT: prints the medians of the recorded samples, with the first one's ratio to etcd, and discards them.
row() {
  local line="| $1" name column medians base
  for name in "${contenders[@]}"; do
    medians=()
    for ((column = 1; column <= $(head -1 "$work/$name.samples" | wc -w); column++)); do
      medians+=("$(cut -d ' ' -f $column "$work/$name.samples" | sort -g | awk '{ all[NR] = $1 } END { print all[int((NR + 1) / 2)] }')")
    done
    line+=" | $(printf "$2" "${medians[@]}")"
    if [ "$name" = etcd ]; then
      base=${medians[0]}
    else
      line+=$(awk "BEGIN { printf \", **%.2f ×**\", ${medians[0]} / $base }")
    fi
    rm "$work/$name.samples"
  done
  echo "$line |"
}

# alternate ROUNDS COMMAND ARGUMENTS...: runs COMMAND NAME ARGUMENTS... for each contender in turn.
alternate() {
  local round name
  for ((round = 0; round < $1; round++)); do
    for name in "${contenders[@]}"; do "$2" "$name" "${@:3}"; done
  done
}

start_and_stop() {
  start "$1" "$2"
  stop "$1"
}

# settle NAME: waits, for at most 20 s, until compilers and collectors no longer take CPU time from the next contender.
settle() {
  local before i
  for i in {1..40}; do
    before=$(cpu "$1")
    sleep 0.5
    awk "BEGIN { exit $(cpu "$1") - $before < 0.1 }" || break
  done
}

start_and_put() {
  start "$1" 3
  rm "$work/$1.samples"
  measure "$1" 8000 --clients 16 --conns 16 "${put[@]}"
  request "${endpoints[$1]}" put --key-size 1 --key-space-size 64 --sequential-keys --val-size 100 --total 64 # creates the key "0"
  settle "$1"
}

warm_up() {
  measure "$@"
  rm "$work/$1.samples"
  settle "$1"
}

# warm LABEL REQUESTS ARGUMENTS...: a round that is not counted, and then the rounds of a row.
warm() {
  alternate 1 warm_up "${@:2}"
  alternate $rounds measure "${@:2}"
  row "$1" "$requests"
}

memory() {
  megabytes "$1" >>"$work/$1.samples"
}

put=(put --key-space-size 100000 --val-size 100)
requests='%.0f/s (p99 %.1f ms, CPU %.0f µs)'
echo "| | etcd 3.7 | Raftwire, \`java -jar\` | Raftwire, launcher |"
echo "|---|---|---|---|"
alternate $rounds start_and_stop 1
row "one member, until the first put" '%.1f s (CPU %.1f s)'
alternate $rounds start_and_stop 3
row "three processes, until the first put" '%.1f s (CPU %.1f s)'
alternate 1 start_and_put
row "the first $((80 * percent)) puts, 16 clients" "$requests"
# The JIT compiler needs many requests, and many clients are the quickest way to them.
alternate 1 warm_up 240000 --clients 256 --conns 16 "${put[@]}"
warm "warm puts, 256 clients" 10000 --clients 256 --conns 16 "${put[@]}"
warm "warm puts, 16 clients" 4000 --clients 16 --conns 16 "${put[@]}"
warm "warm puts, 1 client" 800 "${put[@]}"
alternate 1 warm_up 120000 --clients 256 --conns 16 range 0
warm "warm linearizable reads, 16 clients" 8000 --clients 16 --conns 16 range 0
warm "warm serializable reads, 16 clients" 12000 --clients 16 --conns 16 range 0 --consistency s
alternate 1 memory
row "resident memory of three members after that" '%.0f MiB'
