/* absent_files.h - the files of a whole directory that have not arrived here, or that do not leave. */
#ifndef ST_ABSENT_FILES_H
#define ST_ABSENT_FILES_H

#include "base/pure/buffer.h"
#include "strata.h"

/* <home>/unreceived stores these numbers. */
enum st_unreceived_cause {
    ST_UNRECEIVED_UNASKED,  /* only `track FILE` writes it */
    ST_UNRECEIVED_PRIVATE,  /* the same, and a local file has its name */
    ST_UNRECEIVED_HINDERED, /* it is written once the reason is gone */
    ST_UNRECEIVED_CAUSES
};

struct st_unreceived_file {
    enum st_unreceived_cause cause;
    const char *root, *path, *reason;
    uint64_t since_ms;
};

/* Visits the shared files that the last update has not written. The visitor borrows each. */
void st_unreceived_each(strata *s, void (*visit)(void *arg, const struct st_unreceived_file *file),
                        void *arg);

/* Passes a few messages about the files that stay local by rules that the user has not written. May run Git. */
void st_staying_describe(strata *s, void (*say)(void *arg, const char *text), void *arg);

/* Visits the files and folders of clients' homes that should not have left, but have. One may come twice. */
typedef void st_home_leak_visit(void *arg, const char *path);
void st_home_leaks_each(strata *s, st_home_leak_visit *visit, void *arg);
/* Whether the name or the command of a Git filter suggests that it encrypts. */
bool st_names_encryption(struct st_str text);

#endif
