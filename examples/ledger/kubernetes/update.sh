#!/bin/sh
# Replaces the ledger's pods in turn, so that they get the applied template. It deletes a pod only
# while all are ready, and the cluster has no other member. Arguments, such as --namespace, are
# passed to kubectl.
set -eu

# Prints "True" on a line of its own for each pod that is ready and is not being deleted.
states='{range .items[*]}{.metadata.deletionTimestamp}{.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}'
replicas=$(kubectl "$@" get statefulset ledger -o jsonpath='{.spec.replicas}')

await_all_ready() {
  echo "waiting until $replicas pods are ready"
  until [ "$(kubectl "$@" get pods -l app.kubernetes.io/name=ledger -o jsonpath="$states" | grep -cx True)" = "$replicas" ]; do
    sleep 2
  done
}

# Runs in a pod, whose image has bash but no curl.
# shellcheck disable=SC2016
status='exec 3<>"/dev/tcp/127.0.0.1/$SERVER_PORT"
token=$(grep -Eo -m1 "[[:xdigit:]]{64}" "$LEDGER_TOKENFILE")
printf "GET /actuator/raftwire HTTP/1.0\r\nAuthorization: Bearer %s\r\n\r\n" "$token" >&3
cat <&3'

# A member without a pod still counts towards the quorum, which a deletion could then lose.
require_no_other_member() {
  members=$(kubectl "$@" exec ledger-0 -- bash -c "$status" | grep -o '"role"' | wc -l)
  if [ "$members" -eq 0 ]; then
    echo "stopped: ledger-0 has not reported the members at /actuator/raftwire" >&2
    exit 1
  elif [ "$members" -ne "$replicas" ]; then
    echo "stopped: the cluster has $members members, but the StatefulSet has $replicas replicas." >&2
    echo "Correct replicas in statefulset.yaml and apply it, or remove the other members." >&2
    exit 1
  fi
}

for ordinal in $(seq 0 $((replicas - 1))); do
  await_all_ready "$@"
  require_no_other_member "$@"
  kubectl "$@" delete pod "ledger-$ordinal"
done
await_all_ready "$@"
