# Copyright 2026 The Raftwire Authors
# SPDX-License-Identifier: Apache-2.0

# The Bash functions of core/docs/runbooks-node.md. Source this file in an empty directory.
# Member N has the directory counter-N, the log counter-N.log and the peer port BASE + N.

EXAMPLES=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
BASE=${BASE:-2500}

# An alias of this name would hide the function.
unalias raftwire-admin 2>/dev/null || true
function raftwire-admin { java -jar "$EXAMPLES/admin/target/raftwire-admin.jar" "$@"; }

url() { echo "http://127.0.0.1:$((BASE + $1))"; }

# The counter reads numbers from its standard input and prints the sums, so each member gets two named pipes.
start() {
  local n
  for n; do
    rm -f in-$n out-$n && mkfifo in-$n out-$n
    java -jar "$EXAMPLES/counter/target/raftwire-counter.jar" \
      $n $(url $n) ${INITIAL:-$(url 1),$(url 2),$(url 3)} <>in-$n 1<>out-$n 2>>counter-$n.log &
    pid[n]=$!
  done
}

stop() { local n; for n; do kill ${pid[n]} 2>/dev/null || true; wait ${pid[n]} || true; done; }

crash() { local n; for n; do kill -9 ${pid[n]}; wait ${pid[n]} 2>/dev/null || true; done; }

# add MEMBER NUMBER adds a number through a ready member, and prints the sum.
add() { echo $2 >in-$1; grep -m1 '^-\?[0-9]' out-$1; }
