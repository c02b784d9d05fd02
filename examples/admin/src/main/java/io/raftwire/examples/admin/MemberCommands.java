// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.admin.GroupStatus;
import io.raftwire.raft.admin.RaftAdmin;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that change the members of one cluster or group. */
@Command(
    name = "member",
    description = "List and change the members. MEMBER is a hexadecimal id or a member's URL.")
final class MemberCommands {

  private final Terminal terminal;

  MemberCommands(Terminal terminal) {
    this.terminal = terminal;
  }

  @Command(description = "List the members.")
  void list(@Mixin Connection to) throws IOException {
    RaftAdmin admin = to.member();
    terminal.print(
        Reports.status(admin.members().blockOptional().orElseThrow(), admin.isHost(), false));
  }

  @Command(
      description = {
        "Add a member, which votes once it is started and has caught up.",
        "%n\"member promote\" waits for that. A removed member needs this command before it can join again."
      })
  void add(
      @Mixin Connection to,
      @Option(names = "--id", paramLabel = "ID", description = "Random by default.")
          @Nullable MemberId id,
      @Option(names = "--learner", description = "Add a member that does not vote.")
          boolean learner,
      @Parameters(paramLabel = "MEMBER_URL") PeerUrls urls)
      throws IOException {
    done("Added", terminal.await("adding", to.member().add(id, urls, !learner)).orElseThrow());
  }

  @Command(description = "Make a learner a voter, once it has caught up.")
  void promote(@Mixin Connection to, @Parameters(paramLabel = "MEMBER") String member)
      throws IOException {
    RaftAdmin admin = to.member();
    MemberId id = find(admin, member).id();
    terminal
        .await("waiting for the learner", admin.promote(id).thenReturn(id))
        .ifPresent(same -> done("Promoted", id));
  }

  @Command(description = "Remove a member, which stays out until it is added again.")
  void remove(@Mixin Connection to, @Parameters(paramLabel = "MEMBER") String member)
      throws IOException {
    RaftAdmin admin = to.member();
    GroupStatus status = admin.members().blockOptional().orElseThrow();
    GroupStatus.MemberDetail found = status.member(member);
    terminal.confirm(
        "This removes member %s at %s from cluster %s. It stays out until \"member add\"."
            .formatted(found.id(), found.urls(), status.cluster()));
    terminal
        .await("removing", admin.remove(found.id()).thenReturn(found.id()))
        .ifPresent(id -> done("Removed", id));
  }

  @Command(description = "Change the URLs at which the others reach a member.")
  void update(
      @Mixin Connection to,
      @Parameters(paramLabel = "MEMBER") String member,
      @Parameters(paramLabel = "NEW_URL") PeerUrls urls)
      throws IOException {
    RaftAdmin admin = to.member();
    MemberId id = find(admin, member).id();
    terminal
        .await("updating", admin.updateUrls(id, urls).thenReturn(id))
        .ifPresent(same -> done("Updated", id));
  }

  static GroupStatus.MemberDetail find(RaftAdmin admin, String member) {
    return admin.members().blockOptional().orElseThrow().member(member);
  }

  private void done(String verb, MemberId id) {
    terminal.done(verb + " member " + id + ".", Terminal.object().put("member", id.toString()));
  }
}
