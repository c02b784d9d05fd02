#!/bin/sh
# Replaces the ledger's pods in turn, so that they get the applied template. It deletes a pod only
# while all are ready. Arguments, such as --namespace, are passed to kubectl.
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

for ordinal in $(seq 0 $((replicas - 1))); do
  await_all_ready "$@"
  kubectl "$@" delete pod "ledger-$ordinal"
done
await_all_ready "$@"
