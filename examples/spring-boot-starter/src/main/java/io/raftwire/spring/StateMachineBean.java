// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.StateMachine;
import java.util.Arrays;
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
  private final ResolvableType type;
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
    type =
        Stream.of(
                declared, ResolvableType.forClass(ClassUtils.getUserClass(bean.getBeanInstance())))
            .map(own -> kind == StateMachine.class ? own : own.as(kind).getGeneric(0))
            .map(machine -> machine.as(StateMachine.class))
            .filter(machine -> machine.hasGenerics() && !machine.hasUnresolvableGenerics())
            .findFirst()
            .orElseThrow(
                () ->
                    new InvalidSetupException(
                        "The command and result types of the bean '" + name + "' are unknown.",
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

  <C> Codec<C> commands() {
    return codec(resolve(type.getGeneric(0)));
  }

  <R> Codec<R> results() {
    return codec(resolve(type.getGeneric(1)));
  }

  private <T> Codec<T> codec(ResolvableType value) {
    return beans
        .<Codec<T>>getBeanProvider(ResolvableType.forClassWithGenerics(Codec.class, value))
        .getIfAvailable(() -> JsonCodecs.ofType(value.getType()));
  }

  /** Replaces type variables by their values, which Jackson could not find. */
  private static ResolvableType resolve(ResolvableType type) {
    return type.hasGenerics()
        ? ResolvableType.forClassWithGenerics(
            type.toClass(),
            Arrays.stream(type.getGenerics())
                .map(StateMachineBean::resolve)
                .toArray(ResolvableType[]::new))
        : ResolvableType.forClass(type.toClass());
  }
}
