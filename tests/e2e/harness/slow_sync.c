/* This library is preloaded into a node. While the file named by IPAM_SLOW_SYNC contains
   "MILLISECONDS NAME", each sync of a file with NAME in its path takes that long. Removing the file
   ends the wait. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { step_ms = 50 };

static void delay(int descriptor) {
  const char *trigger = getenv("IPAM_SLOW_SYNC");
  FILE *file = trigger == NULL ? NULL : fopen(trigger, "re");
  if (file == NULL) return;
  char name[256], link[64], path[4096] = {0};
  long left_ms = 0;
  int fields = fscanf(file, "%ld %255s", &left_ms, name);
  fclose(file);
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  if (fields != 2 || readlink(link, path, sizeof path - 1) < 0 || !strstr(path, name)) return;
  for (; left_ms > 0 && access(trigger, F_OK) == 0; left_ms -= step_ms) usleep(step_ms * 1000);
}

#define DELAYED(name)                                            \
  int name(int descriptor) {                                     \
    static int (*real)(int);                                     \
    if (real == NULL) *(void **)&real = dlsym(RTLD_NEXT, #name); \
    delay(descriptor);                                           \
    return real(descriptor);                                     \
  }

DELAYED(fsync)
DELAYED(fdatasync)
