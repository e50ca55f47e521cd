/* adopted_version.h - one update of an adopted queue: adopted_queue.c reads and records, and adopted_version.c writes. */
#ifndef ST_ADOPTED_VERSION_H
#define ST_ADOPTED_VERSION_H

#include "api/files/disk/replacing.h"
#include "api/files/views/adopted_queue.h"
#include "engine/markdown/queue_file.h"

/* What a version that is being made shows. See adopted_patch.h. */
struct st_queue_shown {
    uint64_t history, cursor; /* it has all events up to this one */
    uint64_t version;
    bool has_state_sections;
};

struct st_queue_update {
    strata *s;
    struct st_file_entry *e;
    struct st_adopted_next *next;
    char key[ST_BLOCK_KEY_SIZE];
    struct st_buf saved;      /* the author's text */
    struct st_buf renumbered; /* the text of `file`, unless that is `saved` */
    struct st_queue_file file;
    struct st_queue_version latest, older;
    struct st_queue_version *base; /* one of these two; an empty one if it is unknown */
    const char *base_name;         /* "": it is unknown */
    bool edited;
    bool lacks_tasks; /* an operator must confirm their removal */
    struct st_queue_shown shown;
    struct st_view_call call; /* has the numbers of the file's tasks */
};

static inline int memory_code(strata *s, enum st_code code)
{
    return code == ST_OK ? STRATA_OK : st_lib_no_memory(s);
}

static inline bool is_known(const struct st_queue_version *v)
{
    return v->kept.line_count > 0;
}

static inline int put_aside(struct st_queue_update *u, struct st_str text, const char *why)
{
    return st_files_put_aside(u->s, u->e->path, text, why);
}

/* These make u->next->version, which lends *text. The first needs the layout of u->latest; the second
 * follows the recording of the tasks of u->file. */
[[nodiscard]] int st_adopted_write_unedited(struct st_queue_update *u, struct st_str *text);
[[nodiscard]] int st_adopted_write_edited(struct st_queue_update *u, struct st_str *text);

#endif
