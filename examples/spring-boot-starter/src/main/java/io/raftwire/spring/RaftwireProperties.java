// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.InternalApi;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The properties with the prefix {@code raftwire}. Those that are not set, or are empty, have the
 * defaults of {@link io.raftwire.raft.node.AbstractRaftBuilder}. An unknown one fails the start.
 *
 * @hidden
 * @param directory This member's own data directory, which is created if it is missing. Required
 *     for a member.
 * @param url URL at which peers reach this member, such as https://raft-0.raft:2380. Required for a
 *     member.
 * @param initialMembers URLs of the members with which the cluster is founded, the same on all
 *     members. Required for a member.
 * @param clusterName Name that keeps deployments apart, of up to 128 characters.
 * @param applicationVersion Version of the application that this member publishes, so that all
 *     members can see the lowest one. By default it is 0.
 * @param learner Whether this member stays a learner, which does not vote, when it joins a running
 *     cluster. Only for a node.
 * @param priority This member's preference as the leader: the caught-up voter with the highest one
 *     leads. By default it is 1.
 * @param listenUrl URL on which to listen for peers. By default it is the member's URL, with a host
 *     name replaced by all addresses.
 * @param secretFile Path of the file with the cluster's secret, which gives the peers mutual TLS.
 *     Create it with "openssl rand -base64 32". A change of the file needs no restart.
 * @param secret The cluster's secret itself, for the environment variable RAFTWIRE_SECRET. It is
 *     refused on the command line.
 * @param sslBundle Name of the SSL bundle for connections between peers. If the bundle has a trust
 *     store, peers must present a certificate.
 * @param allowUnauthenticated Whether other machines may use the peer port without a credential,
 *     which gives them full control. Only for a network that admits nothing but the members.
 * @param verifyClientAddress Whether a peer's address must match its certificate. Turn it off if
 *     peers connect through a sidecar, a proxy or NAT.
 * @param heartbeatInterval Interval of the leader's heartbeats. By default it is 100 ms for a node,
 *     and a fifth of the election timeout for a host.
 * @param electionTimeout Time without a leader after which a follower campaigns, a multiple of the
 *     heartbeat interval. By default it is 1 s.
 * @param requestTimeout Time limit of a proposal or a read, including retries. By default it is 7
 *     s.
 * @param maxCommandSize Maximum size of an encoded command that this member proposes. By default it
 *     is 4 MB.
 * @param snapshotCount Number of applied commands that triggers a snapshot. By default it is
 *     100,000, or those of 10 seconds if they are more.
 * @param maxLogSize Size above which the write-ahead log is compacted regardless of slow followers.
 *     The volume should have three times this size free, and 256 MB. By default it is 2 GB, and for
 *     a host at most the maximum heap.
 * @param feedRetention Time for which commands stay in the log for feeds, within the log's maximum
 *     size. By default it is 10 s.
 * @param maxFeedSubscribers Number of requests that the controllers may serve with a FeedResponse
 *     at a time. By default it is one per MB of the maximum heap.
 * @param groups Number of groups, with ids from 0, that the hosts create once their cluster is
 *     founded.
 * @param zone Name of the hosts that may fail together with this one, such as eu-1a. Each group's
 *     replicas are spread over the zones. By default a host is a zone by itself.
 * @param balanceReplicas Whether replicas move until all hosts have about the same number. By
 *     default it is true.
 * @param deadHostTimeout Time for which a host may be down before its replicas are rebuilt on other
 *     hosts. By default it is 10 minutes.
 * @param observations Whether proposals, reads and a client's requests are Micrometer observations,
 *     for tracing.
 * @param exitOnTermination Whether the JVM exits with status 1 if the node or host terminates while
 *     the application runs.
 * @param clientPort The port at which this member serves clients.
 * @param client The client of a cluster, for an application that need not be a member.
 */
@InternalApi
@ConfigurationProperties(prefix = "raftwire", ignoreUnknownFields = false)
public record RaftwireProperties(
    @Nullable String directory,
    @Nullable String url,
    @DefaultValue List<String> initialMembers,
    @Nullable String clusterName,
    @Nullable Integer applicationVersion,
    @DefaultValue("false") boolean learner,
    @Nullable Integer priority,
    @Nullable String listenUrl,
    @Nullable String secretFile,
    @Nullable String secret,
    @Nullable String sslBundle,
    @DefaultValue("false") boolean allowUnauthenticated,
    @DefaultValue("true") boolean verifyClientAddress,
    @Nullable Duration heartbeatInterval,
    @Nullable Duration electionTimeout,
    @Nullable Duration requestTimeout,
    @Nullable DataSize maxCommandSize,
    @Nullable Long snapshotCount,
    @Nullable DataSize maxLogSize,
    @Nullable Duration feedRetention,
    @Nullable Integer maxFeedSubscribers,
    @DefaultValue("0") int groups,
    @Nullable String zone,
    @Nullable Boolean balanceReplicas,
    @Nullable Duration deadHostTimeout,
    @DefaultValue("false") boolean observations,
    @DefaultValue("true") boolean exitOnTermination,
    @DefaultValue ClientPort clientPort,
    @DefaultValue Client client)
    implements Credential.Source {

  /** Leaves out the other properties, which may have secrets. */
  @Override
  public String toString() {
    return "RaftwireProperties[url=" + url + "]";
  }

  /**
   * The properties with the prefix {@code raftwire.client-port}.
   *
   * @hidden
   * @param url URL at which clients reach this member, such as https://raft-0.raft:2379. Without
   *     it, the port is closed.
   * @param listenUrl URL on which to listen for clients. By default it is the port's URL, with a
   *     host name replaced by all addresses.
   * @param secretFile Path of the file with the clients' secret, which must not be the cluster's.
   * @param secret The clients' secret itself, for the environment variable
   *     RAFTWIRE_CLIENT_PORT_SECRET. It is refused on the command line.
   * @param sslBundle Name of the SSL bundle of the port. If the bundle has a trust store, clients
   *     must present a certificate.
   * @param allowUnauthenticated Whether other machines may use the port without a credential. Only
   *     for a network that admits nothing but trusted clients.
   * @param allowFeeds Whether the port serves feeds, which show a client the commands of all
   *     callers.
   * @param maxRequestSize Maximum size of a client's command or query in JSON, which is the codec's
   *     maxRequestBytes. It does not apply to a member's own commands, or to a Codec bean.
   */
  @InternalApi
  public record ClientPort(
      @Nullable String url,
      @Nullable String listenUrl,
      @Nullable String secretFile,
      @Nullable String secret,
      @Nullable String sslBundle,
      @DefaultValue("false") boolean allowUnauthenticated,
      @DefaultValue("false") boolean allowFeeds,
      @DefaultValue("64KB") DataSize maxRequestSize)
      implements Credential.Source {

    /** Leaves out the other properties, which may have secrets. */
    @Override
    public String toString() {
      return "ClientPort[url=" + url + "]";
    }
  }

  /**
   * The properties with the prefix {@code raftwire.client}.
   *
   * @hidden
   * @param urls URLs of the client ports of one or more members. The client learns the others.
   * @param secretFile Path of the file with the secret of the members' client ports.
   * @param secret That secret itself, for the environment variable RAFTWIRE_CLIENT_SECRET. It is
   *     refused on the command line.
   * @param sslBundle Name of the SSL bundle with the trusted certificates, and with the client's
   *     key for mutual TLS.
   * @param requestTimeout Time limit of a command or a query, including retries. By default it is
   *     10 s.
   * @param discovery Whether the client also uses the URLs that the members advertise. Turn it off
   *     behind a load balancer or NAT.
   * @param duplex Whether all requests to a URL share one exchange. Turn it off behind a proxy that
   *     buffers requests.
   * @param readFromNearest Whether reads, watches and feeds go to the nearest member instead of the
   *     leader.
   */
  @InternalApi
  public record Client(
      @DefaultValue List<String> urls,
      @Nullable String secretFile,
      @Nullable String secret,
      @Nullable String sslBundle,
      @Nullable Duration requestTimeout,
      @DefaultValue("true") boolean discovery,
      @DefaultValue("true") boolean duplex,
      @DefaultValue("false") boolean readFromNearest)
      implements Credential.Source {

    /** Leaves out the other properties, which may have secrets. */
    @Override
    public String toString() {
      return "Client[urls=" + urls + "]";
    }
  }
}
