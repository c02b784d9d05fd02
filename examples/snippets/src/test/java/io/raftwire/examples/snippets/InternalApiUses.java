// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import io.raftwire.InternalApi;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;

/**
 * Finds where sources name or override what is marked {@link InternalApi}. It ignores compile
 * errors, so it also reads an example whose other dependencies are not on this class path.
 */
final class InternalApiUses extends TreePathScanner<Void, Void> {

  private final Set<String> found = new TreeSet<>();
  private final JavacTask task;

  private InternalApiUses(JavacTask task) {
    this.task = task;
  }

  static Set<String> inFiles(List<Path> sources) throws IOException {
    try (var files =
        ToolProvider.getSystemJavaCompiler().getStandardFileManager(null, Locale.ROOT, UTF_8)) {
      return in(files.getJavaFileObjectsFromPaths(sources));
    }
  }

  /** Returns one "file: element" for each use. */
  static Set<String> in(Iterable<? extends JavaFileObject> sources) throws IOException {
    List<String> options = List.of("-proc:none", "--should-stop=ifError=FLOW");
    JavacTask task =
        (JavacTask)
            ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, error -> {}, options, null, sources);
    Iterable<? extends CompilationUnitTree> units = task.parse();
    task.analyze();
    InternalApiUses uses = new InternalApiUses(task);
    units.forEach(unit -> uses.scan(new TreePath(unit), null));
    return uses.found;
  }

  @Override
  public Void scan(Tree tree, Void unused) {
    if (tree != null) {
      Element element = Trees.instance(task).getElement(new TreePath(getCurrentPath(), tree));
      if (element != null) {
        check(element);
      }
      if (tree instanceof MethodTree && element instanceof ExecutableElement method) {
        checkOverridden(method, method.getEnclosingElement().asType());
      }
    }
    return super.scan(tree, null);
  }

  private void checkOverridden(ExecutableElement method, TypeMirror type) {
    TypeElement owner = (TypeElement) method.getEnclosingElement();
    for (TypeMirror parent : task.getTypes().directSupertypes(type)) {
      ElementFilter.methodsIn(task.getTypes().asElement(parent).getEnclosedElements()).stream()
          .filter(inherited -> task.getElements().overrides(method, inherited, owner))
          .forEach(this::check);
      checkOverridden(method, parent);
    }
  }

  private void check(Element element) {
    CompilationUnitTree unit = getCurrentPath().getCompilationUnit();
    // The starter is a library among the examples, and may use what it has marked itself.
    if (element.getAnnotation(InternalApi.class) != null
        && !task.getElements()
            .getPackageOf(element)
            .toString()
            .equals("" + unit.getPackageName())) {
      found.add(unit.getSourceFile().getName() + ": " + element);
    }
  }
}
