/* file_list.c - see file_list.h. */
#include "lib/files/file_list.h"

#include "store/system/alloc.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* A list with ST_FILES_MAX entries of the longest kind. Bytes. */
#define REGISTRY_SIZE_MAX (16u * 1024 * 1024)
#define FIELDS_MAX        10

void st_file_list_release(struct st_file_list *r)
{
    st_arena_reset(&r->arena);
    free(r->list);
    memset(r, 0, sizeof *r);
}

struct st_file_entry *st_file_list_add(struct st_file_list *r, const struct st_file_entry *entry)
{
    if (!st_grow(&r->list, &r->cap, r->count + 1, sizeof *r->list))
        return NULL;
    struct st_file_entry *e = &r->list[r->count];
    *e = *entry;
    const char **texts[] = {&e->name, &e->subject, &e->path, &e->base, &e->last};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        *texts[i] = st_arena_text(&r->arena, st_str_of(*texts[i]));
        if (*texts[i] == NULL)
            return NULL;
    }
    r->count++;
    return e;
}

void st_file_list_remove(struct st_file_list *r, struct st_file_entry *entry)
{
    size_t i = (size_t)(entry - r->list);
    memmove(entry, entry + 1, (r->count - i - 1) * sizeof *entry);
    r->count--;
}

bool st_entry_unchanged(const struct st_file_entry *e, const struct st_file_stamp *now)
{
    return e->looked_ns != 0 && st_file_stamp_equal(&e->stamp, now) &&
           now->mtime_ns + ST_STAMP_GRAIN_NS < e->looked_ns &&
           now->ctime_ns + ST_STAMP_GRAIN_NS < e->looked_ns;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* A converter may have given the list CRLF. */
static char *cut_line(char **text)
{
    char *line = strsep(text, "\n");
    size_t n = strlen(line);
    if (n > 0 && line[n - 1] == '\r')
        line[n - 1] = '\0';
    return line;
}

/* Cuts a line in place. Returns the number of fields. */
static size_t split(char *line, char *fields[FIELDS_MAX])
{
    size_t n = 0;
    while (line != NULL && n < FIELDS_MAX)
        fields[n++] = strsep(&line, "\t");
    return n;
}

/* The fields <content> and <stamp>. */
static bool take_seen(char *const *f, struct st_file_entry *e)
{
    return strlen(f[0]) == 16 && st_parse_hex64(f[0], &e->content) &&
           sscanf(f[1], "%" SCNu64 " %" SCNu64 " %" SCNd64 " %" SCNd64 " %" SCNd64, &e->stamp.size,
                  &e->stamp.inode, &e->stamp.mtime_ns, &e->stamp.ctime_ns, &e->looked_ns) == 5;
}

static bool take_entry(struct st_file_list *r, char *f[FIELDS_MAX], size_t n)
{
    struct st_file_entry e = {0};
    if (n == 8 && strcmp(f[0], "view") == 0 && strlen(f[4]) < sizeof e.rendering) {
        e = (struct st_file_entry){
            .kind = ST_ENTRY_VIEW, .name = f[1], .subject = f[2], .path = f[7]};
        e.committed = strcmp(f[3], "committed") == 0;
        strcpy(e.rendering, f[4]);
    } else if ((n == 5 || n == 6) && (strcmp(f[0], "file") == 0 || strcmp(f[0], "held") == 0)) {
        /* An entry of version 0.1.0 lacks the last line. */
        e = (struct st_file_entry){.kind = ST_ENTRY_FILE, .base = f[1], .path = f[n - 1]};
        e.last = n == 6 ? f[2] : "";
        e.held = f[0][0] == 'h';
    } else if (n == 3 && strcmp(f[0], "glob") == 0) {
        e = (struct st_file_entry){.kind = ST_ENTRY_GLOB, .path = f[2]};
        e.looked_ns = strtoll(f[1], NULL, 10);
    } else {
        return false;
    }
    return (e.kind == ST_ENTRY_GLOB || take_seen(f + n - 3, &e)) && st_file_list_add(r, &e) != NULL;
}

static enum st_code parse(struct st_file_list *r, char *text, const char *path,
                          struct st_fault *fault)
{
    char *head = cut_line(&text), *f[FIELDS_MAX];
    bool good = strcmp(head, "strata-files 1") == 0;
    if (!good && strncmp(head, "strata-files ", 13) == 0)
        return st_fail(fault, ST_VERSION, "%s was made by a newer version", path);
    for (size_t count = 0; good && text != NULL; count++) {
        size_t n = split(cut_line(&text), f);
        if (n == 2 && strcmp(f[0], "end") == 0 && strtoull(f[1], NULL, 10) == count)
            return ST_OK;
        if (n == 5 && strcmp(f[0], "state") == 0) {
            r->epoch = strtoull(f[1], NULL, 16);
            r->counter = strtoull(f[2], NULL, 10);
            r->beside = strtoull(f[3], NULL, 10);
            r->checked_ms = strtoull(f[4], NULL, 10);
        } else {
            good = take_entry(r, f, n);
        }
    }
    st_fail(fault, ST_DAMAGED, "%s, the list of views and tracked files, is damaged", path);
    return st_hint(fault, "move it aside, then add the views and track the files again; their "
                          "content is not affected");
}

enum st_code st_file_list_load(struct st_file_list *r, const char *path, struct st_fault *fault)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    enum st_code code = st_file_get(path, REGISTRY_SIZE_MAX, &text, NULL, fault);
    st_buf_add_char(&text, '\0');
    if (code == ST_OK && text.failed)
        code = st_fail(fault, ST_NO_MEMORY, "out of memory");
    if (code == ST_OK)
        code = parse(r, text.p, path, fault);
    if (code != ST_OK)
        st_file_list_release(r);
    return code;
}

/* --- writing ---------------------------------------------------------------------------------- */

static void add_entry(struct st_buf *out, const struct st_file_entry *e)
{
    if (e->kind == ST_ENTRY_GLOB) {
        st_buf_printf(out, "glob\t%" PRId64 "\t%s\n", e->looked_ns, e->path);
        return;
    }
    if (e->kind == ST_ENTRY_VIEW)
        st_buf_printf(out, "view\t%s\t%s\t%s\t%s", e->name, e->subject,
                      e->committed ? "committed" : "", e->rendering);
    else
        st_buf_printf(out, "%s\t%s\t%s", e->held ? "held" : "file", e->base, e->last);
    st_buf_printf(out, "\t%016" PRIx64 "\t%" PRIu64 " %" PRIu64, e->content, e->stamp.size,
                  e->stamp.inode);
    st_buf_printf(out, " %" PRId64 " %" PRId64 " %" PRId64 "\t%s\n", e->stamp.mtime_ns,
                  e->stamp.ctime_ns, e->looked_ns, e->path);
}

enum st_code st_file_list_save(const struct st_file_list *r, const struct st_env *env,
                               const char *path, bool views, bool flush, struct st_fault *fault)
{
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    st_buf_printf(&out,
                  "strata-files 1\nstate\t%016" PRIx64 "\t%" PRIu64 "\t%" PRIu64 "\t%" PRIu64 "\n",
                  r->epoch, r->counter, r->beside, r->checked_ms);
    size_t count = 0;
    for (size_t i = 0; i < r->count; i++)
        if ((r->list[i].kind == ST_ENTRY_VIEW) == views) {
            add_entry(&out, &r->list[i]);
            count++;
        }
    st_buf_printf(&out, "end\t%zu\n", count + 1);
    return out.failed ? st_fail(fault, ST_NO_MEMORY, "out of memory")
                      : st_file_put(env, path, st_buf_str(&out), flush, fault);
}
