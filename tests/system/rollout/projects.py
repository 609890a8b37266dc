"""The assignors that rollout_test.py deploys, and how to build a version of each that fails on purpose."""

import os
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from string import Template

from support.host import BUILD, CHECKOUT, MUSTER
from system.bridges import jars

CARGO = CHECKOUT / "tests/system/rust/cargo.sh"
(RELEASE,) = (file.parent.name for file in CHECKOUT.glob("tests/system/released/*/sdk.tar.xz"))


@dataclass(frozen=True)
class Language:
    opening: str
    """A pattern that ends where the body of `assign` begins."""
    failure: str
    """A statement that fails the run if the group has `count` members."""
    suffix: str
    build: Callable[[Project], bytes]
    counting: tuple[tuple[str, str], ...] = ()
    """Patterns in a template, and the text to put after each, where an empty pattern is `opening`.

    The assignor then counts its runs in the memo, and gives each partition or task the reason "run N, age N".
    """


@dataclass(frozen=True)
class Project:
    language: Language
    kind: str
    assignor: str
    source: Path
    classpath: tuple[Path, ...] = ()
    options: str = ""
    """Lines of [options] without which it does not load."""


def run(folder: Path, *words: str | Path) -> None:
    path = f"{os.environ['PATH']}:{Path.home()}/.cargo/bin"
    subprocess.run(words, cwd=folder, env=os.environ | {"PATH": path}, check=True)


def with_cmake(project: Project) -> bytes:
    folder = project.source.parent
    (target,) = re.findall(r"^muster_add_plugin\((\w+)", (folder / "CMakeLists.txt").read_text(), re.MULTILINE)
    if not (folder / "build").exists():
        run(folder, "cmake", "-GNinja", "-Bbuild", "-DCMAKE_BUILD_TYPE=None", f"-DCMAKE_PREFIX_PATH={BUILD}")
    run(folder, "ninja", "-Cbuild", "-j1", target)
    return (folder / f"build/plugins/{target}/{target}.so").read_bytes()


def with_cargo(project: Project) -> bytes:
    folder = project.source.parents[1]
    run(folder, CARGO, "build", "--offline", "--target-dir", "target")
    (library,) = folder.glob("target/debug/*.so")
    return library.read_bytes()


def with_javac(project: Project) -> bytes:
    """Maven would take ten times as long, and ../authoring/project.sh tests the template's pom.xml."""
    classes = jars.compile_java([project.source], project.classpath)
    (main,) = (name.removesuffix(".class") for name in classes if Path(name).stem == project.source.stem)
    manifest = f"Muster-Assignor: {main.replace('/', '.')}\n"
    return jars.write_jar(project.source.with_suffix(".jar"), classes, manifest).read_bytes()


C = Language(
    r"muster_code assign\([^)]*\) \{",
    "if (view{group}->member_count == {count}) return MUSTER_INTERNAL;",
    ".so",
    with_cmake,
    (
        ('#include "plugin.h"', "\n#include <stdio.h>"),
        (r"\.assign = assign", ", .flags = MUSTER_ASSIGNOR_WANTS_PROGRESS"),
        (
            "",
            """const muster_run_output_v1* output = ((struct instance*)self)->output;
            const uint8_t run = view$group->memo.size == 0 ? 1 : view$group->memo.data[0] + 1;
            output->remember(output->self, (muster_bytes){&run, 1});
            for (uint32_t i = 0; i < view$group->$c_units; ++i) {
              char why[50];
              snprintf(why, sizeof why, "run %d, age %ld", run, (long)view$group->progress[i].age_ms);
              output->explain(output->self, i, text(why));
            }""",
        ),
    ),
)
CPP = Language(
    r"assign\(const [\w:]+View& view,[^)]*\) const \{",
    "if (view.member_count() == {count}) throw std::exception();",
    ".so",
    with_cmake,
    (
        ("#include <vector>", "\n#include <muster/sdk/run_output.hpp>"),
        (" public:", "static constexpr std::uint32_t assignor_flags = MUSTER_ASSIGNOR_WANTS_PROGRESS;"),
        (r"base_\(host\)", ", output_(host)"),
        ("BaseAssignor base_;", "muster::sdk::RunOutput output_;"),
        (
            "",
            """const std::uint8_t runs = view.memo().empty() ? 1 : view.memo()[0] + 1;
            output_.remember({&runs, 1});
            for (std::uint32_t i = 0; i < view.progress().size(); ++i) {
              output_.explain(i, muster::sdk::text("run ", int{runs}, ", age ", view.progress()[i].age_ms));
            }""",
        ),
    ),
)
RUST = Language(
    r"fn assign\(&self,[^)]*\) -> Result \{",
    "assert!(view.members().len() != {count});",
    ".so",
    with_cargo,
    (
        (r"impl Assignor for \w+ \{", "const WANTS_PROGRESS: bool = true;"),
        (
            "",
            """let runs = view.memo().first().map_or(1, |runs| runs.wrapping_add(1));
            host.remember(&[runs]);
            for i in 0..view.${unit}_count() {
                let age_ms = view.progress(i).unwrap().age_ms.unwrap_or(-1);
                host.explain(i, format_args!("run {runs}, age {age_ms}"));
            }""",
        ),
    ),
)
PYTHON = Language(
    r"def assign\(self, group.*:\n",
    "        assert len(group.members) != {count}\n",
    ".py",
    lambda project: project.source.read_bytes(),
    (
        (r"\nclass .*:\n", "    wants_progress = True\n"),
        (
            "",
            "        runs = int(group.memo or b'0') + 1\n"
            "        group.remember(str(runs).encode())\n"
            "        for unit in group.${unit}s:\n"
            "            group.explain(unit, f'run {runs}, age {unit.age_ms}')\n",
        ),
    ),
)
JAVA = Language(
    r"assign\(\w+Group group\) \{",
    "if (group.members().size() == {count}) throw new IllegalStateException();",
    ".jar",
    with_javac,
    (
        (r"implements \w+ \{", "public java.util.Set<Flag> flags() { return java.util.Set.of(Flag.WANTS_PROGRESS); }"),
        (
            "",
            """int runs = group.memo().length == 0 ? 1 : (group.memo()[0] & 255) + 1;
            group.remember(new byte[] {(byte) runs});
            for (var unit : group.${unit}s()) {
                group.explain(unit, "run " + runs + ", age " + unit.progress().ageMs().orElse(-1));
            }""",
        ),
    ),
)
JAVA_FOR_KAFKA = Language(
    r"GroupSubscription group\) \{",
    "if (group.groupSubscription().size() == {count}) throw new IllegalStateException();",
    ".jar",
    with_javac,
)

# By --lang: the source of `muster plugin new my-assignor`.
TEMPLATES = {
    "c": (C, "assignor.c"),
    "cpp": (CPP, "assignor.cpp"),
    "rust": (RUST, "src/lib.rs"),
    "python": (PYTHON, "my_assignor.py"),
    "java": (JAVA, "src/main/java/org/example/MyAssignor.java"),
}
# By --lang: the kind, name and source below sdk/ of each example of the last release.
EXAMPLES = {
    "c": [(C, "consumer", "round-robin-c", "examples/assignor-c/round_robin.c")],
    "cpp": [
        (CPP, "consumer", "round-robin", "examples/assignor-cpp/round_robin.cpp"),
        (CPP, "share", "at-most", "examples/share-assignor-cpp/at_most.cpp"),
        (CPP, "streams", "together", "examples/task-assignor-cpp/together.cpp"),
    ],
    "rust": [(RUST, "consumer", "round-robin-rs", "examples/assignor-rust/src/lib.rs")],
    "python": [
        (PYTHON, "consumer", "canary", "python/examples/canary.py"),
        (PYTHON, "consumer", "ramp-up", "python/examples/ramp_up.py"),
        (PYTHON, "consumer", "sticky-join", "python/examples/sticky_join.py"),
    ],
    "java": [
        (JAVA, "consumer", "capacity", "java/examples/Capacity.java"),
        (JAVA_FOR_KAFKA, "consumer", "capacity", "java/examples/ClientSideCapacity.java"),
    ],
}


def require_toolchain(lang: str) -> None:
    if lang == "java":
        jars.require_jdk()
    if lang == "rust" and (status := subprocess.run([CARGO, "--version"], check=False).returncode):
        sys.exit(status)


@cache
def version(project: Project, fails_with: int | None = None) -> bytes:
    """Returns the plugin's file, built with this tree's SDK. It fails for a group of `fails_with` members."""
    if fails_with is None:
        return project.language.build(project)
    failure = project.language.failure.format(count=fails_with, group="->group" * (project.kind == "share"))
    return build_with(project, [("", failure)])


def counting_version(project: Project) -> bytes:
    """Returns the file of a template with its language's `counting`."""
    has_tasks = project.kind == "streams"
    words = {
        "group": "->group" * (project.kind == "share"),
        "unit": "task" if has_tasks else "partition",
        "c_units": "task_first[1]" if has_tasks else "topic_first[1]",
    }
    return build_with(project, [(at, Template(text).substitute(words)) for at, text in project.language.counting])


def build_with(project: Project, insertions: list[tuple[str, str]]) -> bytes:
    edited = original = project.source.read_text()
    for at, text in insertions:
        pattern = at or project.language.opening
        edited, edits = re.subn(pattern, rf"\g<0>{text}", edited)
        assert edits == 1, f"{project.source} has {edits} matches of {pattern}"
    project.source.write_text(edited)
    try:
        return project.language.build(project)
    finally:
        project.source.write_text(original)


def template(work: Path, lang: str, kind: str) -> Project:
    run(work, MUSTER, "plugin", "new", "my-assignor", "--lang", lang, "--kind", kind)
    language, source = TEMPLATES[lang]
    return Project(language, kind, "my-assignor", work / "my-assignor" / source)


def released_examples(work: Path, lang: str) -> Iterator[tuple[Project, bytes]]:
    """Yields the last release's examples with their first versions.

    In C and C++, the first version is built with the release's own headers, as one would be that is in use at an upgrade.
    """
    run(CHECKOUT, "git", "archive", "--output", work / "sdk.tar", f"{RELEASE}:sdk")
    run(work, "tar", "-xf", "sdk.tar", "--anchored", "--exclude=rust")
    # The Rust example names the crate by a relative path.
    (work / "rust").symlink_to(BUILD / "share/muster_sdk/rust")
    for language, kind, assignor, path in EXAMPLES[lang]:
        needs_kafka = language is JAVA_FOR_KAFKA
        classpath = tuple(jars.kafka_jars("kafka-clients", "slf4j-api")) if needs_kafka else ()
        options = "capacity.user.data = 'computed'\n" if needs_kafka else ""
        project = Project(language, kind, assignor, work / path, classpath, options)
        binary = BUILD / "tests/system/released" / RELEASE / project.source.parent.name / "plugin.so"
        yield project, binary.read_bytes() if language in (C, CPP) else version(project)
