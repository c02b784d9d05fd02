# Copyright 2026 The Raftwire Authors
# SPDX-License-Identifier: Apache-2.0

# The Bash functions of core/docs/runbooks-hosts.md. Source this file in an empty directory.
# Host N has the directory host-N, the log host-N.log, the peer port BASE + N and the client port BASE + 10 + N.

EXAMPLES=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
BASE=${BASE:-2400}
ZONES=(c a b)

# An alias of this name would hide the function.
unalias raftwire-admin 2>/dev/null || true
function raftwire-admin { java -jar "$EXAMPLES/admin/target/raftwire-admin.jar" "$@"; }

url() { echo "http://127.0.0.1:$((BASE + $1))"; }

# The jar of the shards sample only supplies the libraries.
start() {
  local n
  for n; do
    java -XX:TieredStopAtLevel=1 -cp "$EXAMPLES/shards/target/raftwire-shards.jar" "$EXAMPLES/admin/practice/Sums.java" \
      host-$n $(url $n) $(url $((10 + n))) ${ZONES[n % 3]} ${INITIAL:-$(url 1),$(url 2),$(url 3)} >>host-$n.log 2>&1 &
    pid[n]=$!
  done
}

stop() { local n; for n; do kill ${pid[n]} 2>/dev/null || true; wait ${pid[n]} || true; done; }

crash() { local n; for n; do kill -9 ${pid[n]}; wait ${pid[n]} 2>/dev/null || true; done; }

# add HOST GROUP NUMBER adds a number to a group through a host, and prints the group's sum.
add() { curl -sS -w '\n' -H 'Content-Type: application/octet-stream' -d "$3" "$(url $((10 + $1)))/groups/$2/commands"; }
