/* unit_text.h - the text of a user unit for systemd or launchd. Pure. */
#ifndef ST_MACHINE_UNIT_TEXT_H
#define ST_MACHINE_UNIT_TEXT_H

#include "base/pure/buffer.h"

enum unit_format { UNIT_FORMAT_SYSTEMD, UNIT_FORMAT_LAUNCHD };

struct unit_variable {
    const char *name, *value;
};

/* Everything is borrowed. */
struct unit_description {
    const char *title, *name;
    const struct unit_variable *variables; /* ends with one that has no name */
    const char *const *argv;               /* ends with NULL; the program has an absolute path */
    unsigned restart_s;                    /* the pause after a failure */
    const char *needed_file; /* without it, the service is not started again; NULL: there is none */
    const char *log_file;    /* for launchd, which keeps no log */
};

void unit_text_write(enum unit_format format, const struct unit_description *unit,
                     struct st_buf *out);
/* Appends the program and its arguments, each with a NUL. It also reads the units of earlier releases. */
void unit_text_read_command(enum unit_format format, struct st_str text, struct st_buf *words);

#endif
