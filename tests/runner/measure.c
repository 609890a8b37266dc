// measure FILE NAME COMMAND...: runs a test. If it exits with 0, its name, wall time and CPU time
// are appended to FILE. The processes that it detaches, such as Kafka's brokers, count too.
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

int main(int count, char** arguments) {
  if (count < 4 || prctl(PR_SET_CHILD_SUBREAPER, 1) != 0) return not_run_status;
  const double start = now();
  const pid_t test = fork();
  if (test == 0) execvp(arguments[3], &arguments[3]);
  if (test <= 0) {
    perror(arguments[3]);
    return not_run_status;
  }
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
  if (file == NULL) return not_run_status;
  (void)fprintf(file, "%s\t%.1f\t%.1f\n", arguments[2], now() - start,
                seconds(used.ru_utime) + seconds(used.ru_stime));
  return fclose(file) == 0 ? 0 : not_run_status;
}
