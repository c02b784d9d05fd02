// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.cluster;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.etcdserverpb.Member;
import io.raftwire.internal.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members' peer URLs at the time the learner joined. The learner replays the log from the
 * beginning, where it may find outdated URLs. The first line of the file {@code known-members}
 * holds the index, and each further line a member's ID and URLs.
 *
 * @param index the log index up to which these URLs supersede those in the log
 */
public record KnownMembers(Map<MemberId, PeerUrls> urls, long index) {

  private static final Logger log = LoggerFactory.getLogger(KnownMembers.class);
  private static final String FILE = "known-members";

  static KnownMembers of(List<Member> members, long index) {
    Map<MemberId, PeerUrls> urls = new TreeMap<>();
    members.forEach(
        member ->
            dialableUrls(member).ifPresent(found -> urls.put(MemberId.of(member.getID()), found)));
    return new KnownMembers(urls, index);
  }

  /** Returns the member's peer URLs, or empty if Raftwire cannot dial them. */
  static Optional<PeerUrls> dialableUrls(Member member) {
    try {
      return Optional.of(PeerUrls.of(member.getPeerURLsList()));
    } catch (IllegalArgumentException e) {
      log.warn("member {} cannot be dialled: {}", MemberId.of(member.getID()), e.getMessage());
      return Optional.empty();
    }
  }

  /** Reads the members from a data directory; returns no members if the file is missing. */
  public static KnownMembers read(Path dataDir) {
    Path file = dataDir.resolve(FILE);
    try {
      if (!Files.exists(file)) {
        return new KnownMembers(Map.of(), 0);
      }
      List<String> lines = Files.readAllLines(file);
      Map<MemberId, PeerUrls> urls = new TreeMap<>();
      for (String line : lines.subList(1, lines.size())) {
        String[] member = line.split(" ", 2);
        urls.put(MemberId.parse(member[0]), PeerUrls.parse(member[1]));
      }
      return new KnownMembers(urls, Long.parseUnsignedLong(lines.get(0)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void write(Path dataDir) {
    StringBuilder text = new StringBuilder(Long.toUnsignedString(index)).append('\n');
    urls.forEach((id, at) -> text.append(id).append(' ').append(at).append('\n'));
    try {
      DurableFiles.replace(dataDir.resolve(FILE), StandardCharsets.UTF_8.encode(text.toString()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
