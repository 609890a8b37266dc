// measure FILE NAME COMMAND...: runs a test. If it exits with 0, its name, wall time and CPU time
// are appended to FILE. The processes that it detaches, such as Kafka's brokers, count too.
// The test gets its own session. Linux shares the CPU equally among sessions, so a test with many
// busy threads cannot starve one that measures a pause.
#define _GNU_SOURCE
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { not_run_status = 127 };

static double now(void) {
  struct timespec time = {0};
  (void)clock_gettime(CLOCK_MONOTONIC, &time);
  return (double)time.tv_sec + ((double)time.tv_nsec / 1e9);
}

static double seconds(struct timeval time) {
  return (double)time.tv_sec + ((double)time.tv_usec / 1e6);
}

static volatile sig_atomic_t test;

static void pass_on(int signal_number) {
  if (test > 0) (void)kill(-test, signal_number);
}

int main(int count, char** arguments) {
  if (count < 4 || prctl(PR_SET_CHILD_SUBREAPER, 1) != 0) return not_run_status;
  const double start = now();
  test = fork();
  if (test == 0 && setsid() > 0 && prctl(PR_SET_PDEATHSIG, SIGTERM) == 0)
    execvp(arguments[3], &arguments[3]);
  if (test <= 0) {
    perror(arguments[3]);
    return not_run_status;
  }
  const struct sigaction passing = {.sa_handler = pass_on, .sa_flags = SA_RESTART};
  const int endings[] = {SIGHUP, SIGINT, SIGTERM};
  for (size_t i = 0; i < sizeof endings / sizeof *endings; ++i)
    sigaction(endings[i], &passing, nullptr);
  int status = 0;
  for (pid_t ended = 0; ended != test;) {
    ended = wait(&status);
    if (ended < 0) return not_run_status;
  }

  if (WIFSIGNALED(status)) {
    // CTest fails a test that a signal has ended, whatever it has printed.
    psignal(WTERMSIG(status), arguments[2]);
    return raise(SIGKILL);
  }
  if (WEXITSTATUS(status) != 0) return WEXITSTATUS(status);

  struct rusage used = {0};
  (void)getrusage(RUSAGE_CHILDREN, &used);
  FILE* const file = fopen(arguments[1], "a");
  if (file == nullptr) return not_run_status;
  (void)fprintf(file, "%s\t%.1f\t%.1f\n", arguments[2], now() - start,
                seconds(used.ru_utime) + seconds(used.ru_stime));
  return fclose(file) == 0 ? 0 : not_run_status;
}
