// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.http.internal.codec.MessageStreamDecoder;
import io.raftwire.http.internal.codec.MessageStreamEncoder;
import io.raftwire.http.internal.codec.MsgAppV2Decoder;
import io.raftwire.http.internal.codec.MsgAppV2Encoder;
import io.raftwire.http.internal.codec.StreamDecoder;
import io.raftwire.http.internal.codec.StreamEncoder;
import org.jspecify.annotations.Nullable;

/** The kinds of streams: their path, channel and codec. */
public enum StreamType {
  /** MsgApp, in msgappv2 frames. */
  MSGAPP("msgapp", PeerChannel.MSGAPP) {
    @Override
    StreamEncoder encoder(MemberId local, MemberId peer) {
      return new MsgAppV2Encoder(local, peer);
    }

    @Override
    StreamDecoder decoder(MemberId local, MemberId peer, long maxMessageBytes) {
      return new MsgAppV2Decoder(local, peer, maxMessageBytes, MAX_ENTRIES_PER_FRAME);
    }
  },
  /** All other messages, one frame each. */
  MESSAGE("message", PeerChannel.MESSAGE) {
    @Override
    StreamEncoder encoder(MemberId local, MemberId peer) {
      return new MessageStreamEncoder();
    }

    @Override
    StreamDecoder decoder(MemberId local, MemberId peer, long maxMessageBytes) {
      return new MessageStreamDecoder(maxMessageBytes);
    }
  };

  private static final String PREFIX = "/raft/stream/";

  // etcd has no limit, but its Raft does not produce frames this large.
  private static final int MAX_ENTRIES_PER_FRAME = 1 << 18;

  private final String segment;
  private final PeerChannel channel;

  StreamType(String segment, PeerChannel channel) {
    this.segment = segment;
    this.channel = channel;
  }

  /** Returns the channel that identifies this stream type in events and metrics. */
  public PeerChannel channel() {
    return channel;
  }

  /** Returns the path at which the given member requests the stream. */
  String path(MemberId caller) {
    return PREFIX + segment + "/" + caller;
  }

  /** Returns the type served under the given path, or null if there is none. */
  static @Nullable StreamType ofPath(String path) {
    for (StreamType type : values()) {
      if (path.equals(PREFIX + type.segment)) {
        return type;
      }
    }
    return null;
  }

  abstract StreamEncoder encoder(MemberId local, MemberId peer);

  abstract StreamDecoder decoder(MemberId local, MemberId peer, long maxMessageBytes);
}
