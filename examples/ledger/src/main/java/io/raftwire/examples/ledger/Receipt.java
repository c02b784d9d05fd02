// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger;

/**
 * The result of a command.
 *
 * @param position the position of the command in the log, which identifies it
 * @param account the account that was opened or debited
 * @param balance its balance after the command, in cents
 */
record Receipt(long position, String account, long balance) {}
