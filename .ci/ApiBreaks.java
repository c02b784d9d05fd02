// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import static java.util.stream.Collectors.joining;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiMethod;
import japicmp.model.JApiParameter;
import japicmp.output.OutputFilter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.spi.ToolProvider;

/**
 * Compares two trees that .ci/check-api has built, and exits with 1 unless their breaks are exactly
 * the accepted ones. With japicmp's command line, accepting one break of a class would mean
 * excluding that class, and so hiding its later breaks.
 */
class ApiBreaks {

  /** The kinds of change, by the name of the class or member. */
  private final Map<String, Set<String>> breaks = new TreeMap<>();

  public static void main(String[] args) throws IOException {
    Path release = Path.of(args[0]);
    Path current = Path.of(args[1]);
    Path accepted = Path.of(args[2]);

    ApiBreaks found = new ApiBreaks();
    // One module at a time, because a class that moves to another artifact is a break too.
    for (String module : modules(release)) {
      compare(release, current, module).forEach(found::addClass);
    }
    List<String> errors = found.differencesFrom(accepted);
    if (!errors.isEmpty()) {
      errors.forEach(error -> System.out.println("[ERROR] " + error));
      System.out.println("FAILED: the API (restore it, or update " + accepted + ")");
      System.exit(1);
    }
    System.out.println("OK: the API has " + found.breaks.size() + " breaks, and all are accepted");
  }

  private static List<JApiClass> compare(Path release, Path current, String module)
      throws IOException {
    Options options = Options.newDefault();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.addExcludeFromArgument(Optional.of("*.internal;@io.raftwire.InternalApi"), false);
    options.setNoAnnotations(true);
    JarArchiveComparatorOptions settings = JarArchiveComparatorOptions.of(options);
    settings.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);

    settings.setOldClassPath(classPath(release.resolve(module)));
    List<JApiCmpArchive> before = List.of(jar(release.resolve(module)));
    List<JApiCmpArchive> after = List.of();
    if (modules(current).contains(module)) {
      settings.setNewClassPath(classPath(current.resolve(module)));
      after = List.of(jar(current.resolve(module)));
    }
    List<JApiClass> classes = new JarArchiveComparator(settings).compare(before, after);
    new OutputFilter(options).filter(classes);
    return classes;
  }

  private static List<String> modules(Path tree) throws IOException {
    return Files.readAllLines(tree.resolve("target/api-modules"));
  }

  private static List<String> classPath(Path module) throws IOException {
    String dependencies = Files.readString(module.resolve("target/api-classpath"));
    List<String> entries = new ArrayList<>(List.of(dependencies.split(File.pathSeparator)));
    entries.add(module.resolve("target/classes").toString());
    return entries;
  }

  /** Packs a module's classes, since japicmp reads no directory. */
  private static JApiCmpArchive jar(Path module) {
    String classes = module.resolve("target/classes").toString();
    String jar = module.resolve("target/api-classes.zip").toString();
    ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
    if (tool.run(System.out, System.err, "-c0f", jar, "-C", classes, "io") != 0) {
      throw new IllegalStateException("cannot pack " + classes);
    }
    return new JApiCmpArchive(new File(jar), "n.a.");
  }

  private void addClass(JApiClass type) {
    String name = type.getFullyQualifiedName();
    if (type.getChangeStatus() == JApiChangeStatus.NEW) {
      return;
    }
    add(name, type);
    if (type.getChangeStatus() == JApiChangeStatus.REMOVED) {
      return;
    }
    add(name, type.getSuperclass());
    type.getInterfaces().forEach(implemented -> add(name, implemented));
    type.getFields().forEach(field -> add(name + "#" + field.getName(), field));
    type.getConstructors().forEach(constructor -> addBehavior(name + "#<init>", constructor));
    type.getMethods().forEach(method -> addBehavior(name + "#" + method.getName(), method));
  }

  private void addBehavior(String prefix, JApiBehavior behavior) {
    List<JApiParameter> parameters = behavior.getParameters();
    String name =
        parameters.stream().map(JApiParameter::getType).collect(joining(",", prefix + "(", ")"));
    add(name, behavior);
    parameters.forEach(parameter -> add(name, parameter));
    if (behavior instanceof JApiMethod method) {
      add(name, method.getReturnType());
    }
  }

  private void add(String name, JApiCompatibility element) {
    for (var change : element.getCompatibilityChanges()) {
      if (!change.isBinaryCompatible() || !change.isSourceCompatible()) {
        breaks.computeIfAbsent(name, key -> new TreeSet<>()).add(change.getType().name());
      }
    }
  }

  private List<String> differencesFrom(Path accepted) throws IOException {
    List<String> errors = new ArrayList<>();
    Map<String, Set<String>> unlisted = new TreeMap<>(breaks);
    for (String line : Files.readAllLines(accepted)) {
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      }
      String[] nameAndReason = line.strip().split("\\s+", 2);
      String name = nameAndReason[0];
      unlisted.remove(name);
      if (!breaks.containsKey(name)) {
        errors.add(name + " is accepted, but has no break");
      } else if (nameAndReason.length == 1) {
        errors.add(name + " is accepted without a reason");
      }
    }
    unlisted.forEach((name, kinds) -> errors.add(name + " breaks the API: " + kinds));
    return errors;
  }
}
