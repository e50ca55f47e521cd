/* file_warning.h - one warning that names several files. */
#ifndef ST_FILE_WARNING_H
#define ST_FILE_WARNING_H

#include "api/handle/handle.h"

/* All zero: it names none. */
struct st_file_warning {
    char names[320];
    size_t unnamed_count;
};

/* Adds "PATH (DETAIL)", unless the warning has that already. The detail may be empty. */
void st_file_warning_add(struct st_file_warning *w, struct st_str path, const char *detail);
bool st_file_warning_is_empty(const struct st_file_warning *w);
/* If it names a file, gives the warning "LEAD: FILES; CONSEQUENCE". */
void st_file_warning_give(const struct st_file_warning *w, strata *s, const char *lead,
                          const char *consequence);
/* The warning that no file could be updated. */
void st_file_warning_of_failure(strata *s, const char *error);

#endif
