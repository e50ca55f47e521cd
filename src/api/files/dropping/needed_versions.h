/* needed_versions.h - see needed_versions.c. */
#ifndef ST_NEEDED_VERSIONS_H
#define ST_NEEDED_VERSIONS_H

#include "api/files/dropping/dropping.h"
#include "api/files/versions/saves.h"

/* Reads d->removals and d->shown. */
int st_needed_versions_read(struct st_dropping *d);

struct st_needed_version {
    size_t age;         /* this save and the later ones must stay */
    const char *reason; /* NULL: nothing needs even the last text of a deleted file */
};

/* Needs h->t->conflicts. */
struct st_needed_version st_needed_version_of(const struct st_dropping *d, struct st_saves *h);

#endif
