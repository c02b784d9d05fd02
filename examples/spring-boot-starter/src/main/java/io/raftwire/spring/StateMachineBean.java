// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.StateMachine;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** The application's state machine or factory, whose type arguments determine the codecs. */
final class StateMachineBean {

  private final ConfigurableListableBeanFactory beans;
  private final NamedBeanHolder<?> bean;
  private final List<ResolvableType> machines;
  private boolean used;

  /** Finds the only or primary bean of a kind: {@link StateMachine} or its factory. */
  StateMachineBean(ConfigurableListableBeanFactory beans, Class<?> kind) {
    this.beans = beans;
    bean = beans.resolveNamedBean(kind);
    String name = bean.getBeanName();
    // A lambda or a generic class has its type arguments only in the bean's declaration.
    ResolvableType declared =
        beans.containsBeanDefinition(name)
            ? beans.getMergedBeanDefinition(name).getResolvableType()
            : ResolvableType.NONE;
    machines =
        Stream.of(
                declared, ResolvableType.forClass(ClassUtils.getUserClass(bean.getBeanInstance())))
            .map(own -> kind == StateMachine.class ? own : own.as(kind).getGeneric(0))
            .toList();
  }

  /** Returns whether the state machines are known to have a type. */
  boolean is(Class<?> type) {
    return machines.stream().anyMatch(machine -> type.isAssignableFrom(machine.toClass()));
  }

  /** Returns the codecs, which include those of queries if the state machines are queryable. */
  <C, R> Codecs<C, R, ?, ?> codecs() {
    ResolvableType machine = as(StateMachine.class, "command");
    Codec<C> commands = BeanCodecs.ofRequest(beans, machine, 0);
    Codec<R> results = BeanCodecs.ofResult(beans, machine, 1);
    if (!is(Queryable.class)) {
      return Codecs.withoutQueries(commands, results);
    }
    ResolvableType queryable = as(Queryable.class, "query");
    return new Codecs<>(
        commands,
        results,
        BeanCodecs.ofRequest(beans, queryable, 0),
        BeanCodecs.ofResult(beans, queryable, 1));
  }

  private ResolvableType as(Class<?> type, String request) {
    String problem =
        "The "
            + request
            + " and result types of the bean '"
            + bean.getBeanName()
            + "' are unknown.";
    return machines.stream()
        .map(machine -> machine.as(type))
        .filter(BeanCodecs::isComplete)
        .findFirst()
        .orElseThrow(
            () ->
                new InvalidSetupException(
                    problem,
                    "Declare the bean with all its type arguments, and without wildcards."));
  }

  Object instance() {
    return bean.getBeanInstance();
  }

  /**
   * Returns a state machine in its initial state: first the bean itself, and then further instances
   * of its definition. A used one would apply the log for a second time.
   */
  @SuppressWarnings("ReferenceEquality") // A definition may return the same object each time.
  Object unusedInstance() {
    if (!used) {
      used = true;
      return instance();
    }
    String name = bean.getBeanName();
    if (beans.containsBeanDefinition(name)
        && beans.getMergedBeanDefinition(name) instanceof AbstractBeanDefinition definition) {
      // A child factory leaves the application's beans as they are.
      DefaultListableBeanFactory child = new DefaultListableBeanFactory(beans);
      child.copyConfigurationFrom(beans);
      child.registerBeanDefinition(name, definition.cloneBeanDefinition());
      Object created = child.getBean(name);
      if (created != instance()) {
        return created;
      }
    }
    throw new InvalidSetupException(
        "The member cannot start again, because the bean '" + name + "' has only one instance.",
        "Define it as a component, or with a @Bean method that returns a new state machine.");
  }
}
