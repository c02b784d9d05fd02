// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.raftwire.examples.etcd.authpb.Permission;
import io.raftwire.examples.etcd.etcdserverpb.AlarmRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthStatusRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserChangePasswordRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateRequest;
import io.raftwire.examples.etcd.etcdserverpb.DefragmentRequest;
import io.raftwire.examples.etcd.etcdserverpb.DowngradeRequest;
import io.raftwire.examples.etcd.etcdserverpb.HashKVRequest;
import io.raftwire.examples.etcd.etcdserverpb.HashRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseLeasesRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberListRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberPromoteRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberRemoveRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberUpdateRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RequestOp;
import io.raftwire.examples.etcd.etcdserverpb.StatusRequest;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.protocol.Messages;
import io.raftwire.examples.etcd.testing.Mutations;
import io.raftwire.examples.etcd.testing.RandomRequests;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates the fuzzer's requests, for all unary methods except MemberAdd and MoveLeader, whose
 * results depend on the size of the cluster.
 */
final class FuzzRequests {

  /** The unary methods, by the name of their request type. */
  private static final Map<String, MethodDescriptor> METHODS =
      PutRequest.getDescriptor().getFile().getServices().stream()
          .flatMap(service -> service.getMethods().stream())
          .filter(method -> !method.isClientStreaming() && !method.isServerStreaming())
          .collect(Collectors.toMap(method -> method.getInputType().getName(), method -> method));

  private static final int MAX_BOLT_KEY_BYTES = 32_768;
  private static final String PEER_URL = "http://127.0.0.1:1";

  private final Random random;
  private final RandomRequests requests;
  private final Mutations mutations;

  FuzzRequests(Random random) {
    this.random = random;
    this.requests = new RandomRequests(random);
    this.mutations = new Mutations(random);
  }

  /**
   * An encoded request.
   *
   * @param origin the message that it was derived from
   */
  record Request(Message origin, ByteString bytes) {

    static Request of(Message message) {
      return new Request(message, message.toByteString());
    }

    MethodDescriptor method() {
      return METHODS.get(origin.getDescriptorForType().getName());
    }

    /** Returns the decoded request, or an empty one if it is malformed. */
    Message decode() {
      try {
        return Messages.parse(origin, bytes);
      } catch (InvalidProtocolBufferException e) {
        return origin.getDefaultInstanceForType();
      }
    }

    /** Returns whether etcd 3.7.1 may crash when it receives this request from a client. */
    boolean crashesEtcd() {
      Message request = decode();
      // Every member panics when it stores the name, and again at each start.
      return (request instanceof AuthUserAddRequest user
              && user.getNameBytes().size() > MAX_BOLT_KEY_BYTES)
          || (request instanceof AuthRoleAddRequest role
              && role.getNameBytes().size() > MAX_BOLT_KEY_BYTES)
          // The other members panic at an invalid URL, provided that the member exists.
          || (request instanceof MemberUpdateRequest update
              && !update.getPeerURLsList().equals(List.of(PEER_URL)))
          // The member that serves the call dereferences a nil response.
          || (request instanceof AlarmRequest alarm
              && alarm.getAction() == AlarmRequest.AlarmAction.UNRECOGNIZED)
          // Every member panics when it looks for the previous value, and again at each start.
          || (request instanceof TxnRequest txn && reusesDeletedKey(txn, new ArrayList<>()));
    }

    /** Finds a put with ignore_value or ignore_lease after an open-ended delete of its key. */
    private static boolean reusesDeletedKey(TxnRequest txn, List<ByteString> deletedFrom) {
      List<ByteString> before = List.copyOf(deletedFrom);
      for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
        List<ByteString> starts = new ArrayList<>(before);
        for (RequestOp operation : branch) {
          PutRequest put = operation.getRequestPut();
          Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
          if ((put.getIgnoreValue() || put.getIgnoreLease())
              && starts.stream().anyMatch(start -> order.compare(start, put.getKey()) <= 0)) {
            return true;
          }
          if (operation.hasRequestTxn() && reusesDeletedKey(operation.getRequestTxn(), starts)) {
            return true;
          }
          if (operation.getRequestDeleteRange().getRangeEnd().equals(utf8("\0"))) {
            starts.add(operation.getRequestDeleteRange().getKey());
          }
        }
        deletedFrom.addAll(starts.subList(before.size(), starts.size()));
      }
      return false;
    }

    @Override
    public String toString() {
      return method().getFullName() + " " + HexFormat.of().formatHex(bytes.toByteArray());
    }
  }

  /** Returns the client's request in a log entry. */
  static Message unwrap(InternalRaftRequest entry) {
    return (Message) entry.getAllFields().values().iterator().next();
  }

  /** Returns the next request, given the current revision of the store. */
  Request next(long revision) {
    Message message = random.nextInt(4) == 0 ? other(revision) : unwrap(requests.next(revision));
    while (random.nextInt(5) < 2) {
      message = mutations.mutateValue(message);
    }
    Request request =
        random.nextInt(3) == 0
            ? new Request(message, mutations.mutateEncoding(message))
            : Request.of(message);
    // A downgrade proceeds in the background, at a different pace in each cluster.
    boolean downgrades =
        request.decode() instanceof DowngradeRequest downgrade
            && downgrade.getAction() == DowngradeRequest.DowngradeAction.ENABLE;
    return downgrades ? next(revision) : request;
  }

  /** Returns a request of a kind that {@link RandomRequests} does not generate. */
  private Message other(long revision) {
    return switch (random.nextInt(20)) {
      case 0, 1, 2, 3 ->
          AuthRoleGrantPermissionRequest.newBuilder()
              .setName(random.nextBoolean() ? "r" : "s")
              .setPerm(
                  Permission.newBuilder()
                      .setKey(key())
                      .setRangeEnd(random.nextBoolean() ? key() : ByteString.EMPTY)
                      .setPermTypeValue(random.nextInt(3)))
              .build();
      // Go sorts more than 12 elements with a different algorithm.
      case 4, 5 -> {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        Stream.generate(this::key)
            .limit(random.nextInt(60))
            .distinct()
            .forEach(key -> txn.addSuccessBuilder().getRequestPutBuilder().setKey(key));
        yield txn.build();
      }
      // Half of these ranges are inverted.
      case 6, 7, 8, 9 ->
          RangeRequest.newBuilder()
              .setKey(key())
              .setRangeEnd(key())
              .setSortOrderValue(random.nextInt(3))
              .setSortTargetValue(random.nextInt(5))
              .setKeysOnly(random.nextBoolean())
              .build();
      case 10 -> {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addSuccessBuilder()
            .getRequestDeleteRangeBuilder()
            .setKey(key())
            .setRangeEnd(utf8("\0"));
        txn.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(key())
            .setIgnoreLease(random.nextBoolean());
        // Around the depth that --max-txn-ops allows.
        for (int depth = random.nextInt(4) == 0 ? 125 + random.nextInt(4) : 0; depth > 0; depth--) {
          txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(txn));
        }
        yield txn.build();
      }
      case 11, 12 ->
          LeaseTimeToLiveRequest.newBuilder()
              .setID(1L + random.nextInt(4))
              .setKeys(random.nextBoolean())
              .build();
      case 13 -> HashKVRequest.newBuilder().setRevision(revision + 1 - random.nextInt(20)).build();
      case 14 -> AuthenticateRequest.newBuilder().setName("u").setPassword("p").build();
      case 15 -> AuthUserChangePasswordRequest.newBuilder().setName("u").build();
      default -> {
        List<Message> rest =
            List.of(
                LeaseLeasesRequest.getDefaultInstance(),
                AuthStatusRequest.getDefaultInstance(),
                StatusRequest.getDefaultInstance(),
                HashRequest.getDefaultInstance(),
                DefragmentRequest.getDefaultInstance(),
                DowngradeRequest.newBuilder().setVersion("3.6").build(),
                MemberListRequest.getDefaultInstance(),
                // No member has this ID.
                MemberRemoveRequest.newBuilder().setID(1).build(),
                MemberPromoteRequest.newBuilder().setID(1).build(),
                MemberUpdateRequest.newBuilder().setID(1).addPeerURLs(PEER_URL).build());
        yield rest.get(random.nextInt(rest.size()));
      }
    };
  }

  private ByteString key() {
    return utf8("abcdef".charAt(random.nextInt(6)) + "0123456789ab".substring(random.nextInt(13)));
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
