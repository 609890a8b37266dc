"""A jar under the flags, locales, agents and logging libraries that JVMs are given."""

import os
import re
import unittest
from unittest import mock

from support.wait import wait_for
from system.bridges import faults, jars

SIMPLE = "slf4j-api-1.7.36", "slf4j-simple-1.7.36"
LOGBACK_XML = b"""<configuration><appender name="out" class="ch.qos.logback.core.ConsoleAppender">
<encoder><pattern>%d [%thread] %-5level %logger - %msg%n</pattern></encoder></appender>
<root level="off"><appender-ref ref="out"/></root><logger name="Logs" level="debug"/></configuration>"""


class JavaEnvironments(jars.JarTest):
    @classmethod
    def setUpClass(cls):
        cls.classes = jars.compile_java([jars.FIXTURES / "Logs.java"], jars.libraries(*SIMPLE))

    def plugin(self, libraries=SIMPLE):
        settings = {
            "simplelogger.properties": b"org.slf4j.simpleLogger.defaultLogLevel=debug",
            "logback.xml": LOGBACK_XML,
        }
        jar = jars.write_jar(self.work / "größe.jar", {**self.classes, **settings}, "Muster-Assignor: Logs\n")
        return jar, "--classpath", jars.joined(jars.libraries(*libraries))

    def check_runs(self, **environment):
        plugin = self.plugin()
        with self.subTest(environment), mock.patch.dict(os.environ, environment):
            self.assertEqual(self.assign({"id": "zürich", **jars.SMALL_GROUP}, *plugin)["runs"][0]["fewest"], 2)
            self.assertIn("no ERROR in zürich", self.log)

    def test_each_variable_may_choose_collector_heap_and_logging_and_is_not_logged(self):
        for variable in "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS":
            for flags in "-XX:+UseG1GC -Xms1g -Xmx1g -Xlog:gc -verbose:class", "'-XX:+UseParallelGC' -Xmx32m":
                self.check_runs(**{variable: flags + " -Djavax.net.ssl.keyStorePassword=hunter2"})
                self.assertNotIn("hunter2", self.log)

    def test_flags_may_be_in_a_file(self):
        (self.work / "flags").write_text("-XX:+UseZGC\n-Xmx256m\n-XX:-TieredCompilation\n")
        self.check_runs(JDK_JAVA_OPTIONS=f"@{self.work}/flags")
        self.check_runs(JAVA_TOOL_OPTIONS=f"-XX:VMOptionsFile={self.work}/flags")

    def test_a_flag_that_the_jvm_refuses_is_named(self):
        plugin = self.plugin()
        with mock.patch.dict(os.environ, JAVA_TOOL_OPTIONS="-XX:+UseConcMarkSweepGC"):
            self.refused("Unrecognized VM option 'UseConcMarkSweepGC'", *plugin)

    def test_paths_and_output_are_utf_8_in_any_locale(self):
        for locale in "C", "xx_XX.UTF-8":
            self.check_runs(LC_ALL=locale)

    def test_the_base_module_is_enough(self):
        self.check_runs(JDK_JAVA_OPTIONS="--limit-modules java.base")

    def test_an_agents_classes_do_not_hide_the_plugins(self):
        other = {name: content.replace(b"no ERROR", b"an agent") for name, content in self.classes.items()}
        agent = jars.write_jar(self.work / "agent.jar", other, "Premain-Class: Logs\n")
        self.check_runs(JAVA_TOOL_OPTIONS=f"-javaagent:{agent}")
        self.assertIn("the agent has started", self.log)

    def test_each_line_keeps_its_level(self):
        for libraries in (
            SIMPLE,
            ("slf4j-api-2.0.20", "slf4j-simple-2.0.20"),
            ("slf4j-api-2.0.20", "logback-classic-1.6.10", "logback-core-1.6.10"),
        ):
            group = libraries[1]
            with (
                mock.patch.dict(os.environ, JAVA_TOOL_OPTIONS="-Duser.language=de"),
                self.serving(*self.plugin(libraries), settings={"log.level": "debug"}) as host,
            ):
                wait_for("an assignment", faults.Consumer(host.connect(), group).heartbeat)
                log = host.log().replace("at plugin//Logs.assign", "said-error").replace("at Logs.assign", "said-error")
                levels = re.findall(rf"(?im)^.*?\b(debug|info|warn|error).*said-(\w+).*group={group}", log)
                self.assertEqual(len(levels), 8, log)
                self.assertEqual([logged.lower() for logged, _ in levels], [said for _, said in levels], log)


if __name__ == "__main__":
    jars.require_jdk()
    unittest.main()
