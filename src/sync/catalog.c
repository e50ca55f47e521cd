#include "sync/catalog.h"

#include "store/system/alloc.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

void st_catalog_release(struct st_catalog *c)
{
    free(c->pieces);
    memset(c, 0, sizeof *c);
}

enum st_code st_catalog_add(struct st_catalog *c, const struct st_piece *pieces, size_t count,
                            struct st_fault *fault)
{
    if (!st_grow(&c->pieces, &c->piece_cap, c->piece_count + count, sizeof *c->pieces))
        return st_fail(fault, ST_NO_MEMORY, "out of memory");
    for (size_t i = 0; i < count; i++)
        c->pieces[c->piece_count++] = pieces[i];
    return ST_OK;
}

int st_piece_compare(const void *a, const void *b)
{
    const struct st_piece *p = a, *q = b;
    return p->kind != q->kind ? (int)p->kind - (int)q->kind
                              : st_writer_compare(p->writer, q->writer);
}

size_t st_catalog_end(const struct st_catalog *c, size_t from)
{
    size_t i = from;
    while (i < c->piece_count && st_piece_compare(&c->pieces[i], &c->pieces[from]) == 0)
        i++;
    return i;
}

bool st_catalog_has_ledger(const struct st_catalog *c)
{
    return c->piece_count > 0 && c->pieces[c->piece_count - 1].kind == ST_LOG_STRONG;
}

const struct st_piece *st_catalog_last(const struct st_catalog *c, enum st_log_kind kind,
                                       struct st_writer w)
{
    const struct st_piece key = {.kind = kind, .writer = w}, *any = NULL;
    if (c->piece_count > 0)
        any = bsearch(&key, c->pieces, c->piece_count, sizeof key, st_piece_compare);
    return any != NULL ? &c->pieces[st_catalog_end(c, (size_t)(any - c->pieces)) - 1] : NULL;
}

/* --- names ------------------------------------------------------------------------------------ */

void st_piece_path(const struct st_piece *p, char out[ST_ENTRY_SIZE])
{
    snprintf(out, ST_ENTRY_SIZE,
             "%s-%016" PRIx64 "-%016" PRIx64 "/%016" PRIu64 "/%016" PRIu64 "-%016" PRIu64
             "-%016" PRIx64,
             p->kind == ST_LOG_MAIN ? "log" : "strong", p->writer.replica, p->writer.epoch,
             p->segment, p->first, p->last, p->checksum);
}

/* Reads the path of a piece, or of a directory above one. Accepts only our own spelling. */
static bool path_parse(const char *path, bool directory, struct st_piece *p)
{
    char ours[ST_ENTRY_SIZE];
    size_t n = strlen(path);
    p->kind = strncmp(path, "strong-", 7) == 0 ? ST_LOG_STRONG : ST_LOG_MAIN;
    int fields = sscanf(
        path,
        "%*[a-z]-%16" SCNx64 "-%16" SCNx64 "/%16" SCNu64 "/%16" SCNu64 "-%16" SCNu64 "-%16" SCNx64,
        &p->writer.replica, &p->writer.epoch, &p->segment, &p->first, &p->last, &p->checksum);
    st_piece_path(p, ours);
    return (fields == 2 || p->segment > 0) && strncmp(ours, path, n) == 0 &&
           ours[n] == (directory ? '/' : '\0');
}

/* --- the listing ------------------------------------------------------------------------------ */

struct tree_listing {
    struct st_git *git;
    struct st_catalog *catalog;
    const char *directory; /* the last one so far */
};

static enum st_code refused(struct tree_listing *l, const char *path, const char *why)
{
    char shown[80];
    size_t n = 0;
    for (; path[n] != '\0' && n < sizeof shown - 1; n++)
        shown[n] = (unsigned char)path[n] < 0x20 || (unsigned char)path[n] > 0x7e ? '?' : path[n];
    shown[n] = '\0';
    return st_fail(l->git->fault, ST_DAMAGED, "its entry `%s` is refused: %s", shown, why);
}

struct tree_entry {
    bool directory;
    bool gone; /* Git lacks the blob, so its size is not a number */
    const char *id;
    uint64_t size;
    const char *path;
};

/* "<mode> <type> <id> <size, or - for a directory>\t<path>", cut at the blanks. */
static bool entry_split(char *line, struct tree_entry *e)
{
    char *type = strchr(line, ' ');
    char *id = type != NULL ? strchr(type + 1, ' ') : NULL;
    char *size = id != NULL ? strchr(id + 1, ' ') : NULL;
    char *path = size != NULL ? strchr(size + 1, '\t') : NULL;
    if (path == NULL)
        return false;
    *type++ = *id++ = *size++ = *path++ = '\0';
    e->directory = strcmp(line, "040000") == 0 && strcmp(type, "tree") == 0;
    e->id = id;
    e->path = path;
    size += strspn(size, " ");
    e->gone = !e->directory && (*size < '0' || *size > '9');
    e->size = e->directory ? 0 : strtoull(size, NULL, 10);
    bool plain = strcmp(line, "100644") == 0 && strcmp(type, "blob") == 0;
    return (e->directory || plain) && st_object_id_valid(id);
}

/* A newer version may add entries beside ours; they are skipped, whatever is below them. */
static bool of_a_later_version(const char *path)
{
    size_t n = strspn(path, "abcdefghijklmnopqrstuvwxyz0123456789-");
    return n > 0 && (path[n] == '\0' || path[n] == '/') && strncmp(path, "log-", 4) != 0 &&
           strncmp(path, "strong-", 7) != 0;
}

static enum st_code piece_follows(struct tree_listing *l, const struct tree_entry *e,
                                  const struct st_piece *p)
{
    const struct st_catalog *c = l->catalog;
    const struct st_piece *before = c->piece_count > 0 ? &c->pieces[c->piece_count - 1] : NULL;
    int order = before != NULL ? st_piece_compare(before, p) : -1;
    bool same = order == 0;
    if (order > 0)
        return refused(l, e->path, "it is out of order, or there twice");
    if (p->first == 0 || p->last < p->first || p->size == 0)
        return refused(l, e->path, "no records");
    if (p->size > ST_PIECE_SIZE_MAX)
        return st_fail(l->git->fault, ST_LIMIT,
                       "its entry `%s` has %" PRIu64 " bytes; the limit is %u", e->path, p->size,
                       ST_PIECE_SIZE_MAX);
    if (p->first != (same ? before->last + 1 : 1))
        return refused(l, e->path, "the records before it are missing, or are there twice");
    if (p->segment != (same && before->segment == p->segment ? before->segment : p->first))
        return refused(l, e->path, "it is not in its segment");
    return ST_OK;
}

static enum st_code take_entry(struct tree_listing *l, const struct tree_entry *e)
{
    const char *at = e->path;
    struct st_piece p = {.size = e->size};
    if (!e->directory && strcmp(at, "strata") == 0)
        return memcpy(l->catalog->manifest, e->id, strlen(e->id) + 1), ST_OK;
    if (!e->directory && strcmp(at, "board") == 0)
        return memcpy(l->catalog->board, e->id, strlen(e->id) + 1), ST_OK;
    if (of_a_later_version(at))
        return ST_OK;
    if (!path_parse(at, e->directory, &p))
        return refused(l, at, "not a name that Strata uses");
    if (e->directory) {
        bool ordered = strcmp(l->directory, at) < 0;
        l->directory = at;
        return ordered ? ST_OK : refused(l, at, "it is out of order, or there twice");
    }
    memcpy(p.id, e->id, strlen(e->id) + 1);
    enum st_code code = piece_follows(l, e, &p);
    return code == ST_OK ? st_catalog_add(l->catalog, &p, 1, l->git->fault) : code;
}

static enum st_code take_listing(struct tree_listing *l, char *text, size_t n)
{
    enum st_code code = ST_OK;
    for (char *line = text; code == ST_OK && line < text + n;) {
        char *next = line + strlen(line) + 1;
        struct tree_entry e;
        if (!entry_split(line, &e))
            code = refused(l, line, "neither a plain file nor a directory");
        else if (e.gone)
            code = st_fail(l->git->fault, ST_NOT_FOUND, "an object of its commit is gone");
        else
            code = take_entry(l, &e);
        line = next;
    }
    return code;
}

enum st_code st_catalog_read(struct st_git *g, const char *commit, struct st_catalog *out)
{
    const char *const args[] = {"ls-tree", "-r", "-t", "-l", "-z", "--full-tree", commit, NULL};
    struct st_buf text = {.alloc = g->alloc};
    struct st_git_call call = {.args = args, .out = &text};
    memset(out, 0, sizeof *out);
    struct tree_listing l = {g, out, ""};
    enum st_code code = st_git_run(g, &call);
    if (code == ST_OK && call.status != 0)
        code = st_fail(g->fault, ST_NOT_FOUND, "its commit cannot be read: %s", call.message);
    if (code == ST_OK)
        code = take_listing(&l, text.p, text.n);
    if (code == ST_OK && out->manifest[0] == '\0')
        code = st_fail(g->fault, ST_DAMAGED, "it has no entry `strata`");
    st_buf_release(&text);
    if (code != ST_OK)
        st_catalog_release(out);
    return code;
}

/* --- manifest --------------------------------------------------------------------------------- */

int st_manifest_format(const struct st_manifest *m, char out[ST_MANIFEST_TEXT_SIZE])
{
    int n = snprintf(out, ST_MANIFEST_TEXT_SIZE,
                     "{\"format\":1,\"workspace\":\"%016" PRIx64 "\",\"replica\":\"%016" PRIx64
                     "\",\"name\":\"%s\"",
                     m->workspace, m->replica, m->name);
    if (m->ledger.position > 0)
        n += snprintf(out + n, ST_MANIFEST_TEXT_SIZE - (size_t)n,
                      ",\"ledger\":{\"generation\":%" PRIu64 ",\"position\":%" PRIu64
                      ",\"head\":\"%s\"}",
                      m->ledger.generation, m->ledger.position, m->ledger.head);
    return n + snprintf(out + n, ST_MANIFEST_TEXT_SIZE - (size_t)n, "}\n");
}

enum st_code st_manifest_parse(const char *text, struct st_manifest *out)
{
    int end = 0;
    struct st_published_head *l = &out->ledger;
    memset(out, 0, sizeof *out);
    if (strncmp(text, "{\"format\":", 10) == 0 && strncmp(text + 10, "1,", 2) != 0)
        return ST_VERSION;
    int fields = sscanf(text,
                        "{\"format\":1,\"workspace\":\"%16" SCNx64 "\",\"replica\":\"%16" SCNx64
                        "\",\"name\":\"%64[A-Za-z0-9._-]\"%n",
                        &out->workspace, &out->replica, out->name, &end);
    /* Keys may be added behind ours. */
    if (fields != 3 || end == 0 || (text[end] != '}' && text[end] != ',') || out->workspace == 0 ||
        out->replica == 0 || st_agent_check(st_str_of(out->name)) != ST_OK)
        return ST_DAMAGED;
    if (sscanf(text + end,
               ",\"ledger\":{\"generation\":%" SCNu64 ",\"position\":%" SCNu64
               ",\"head\":\"%32[0-9a-f]\"}",
               &l->generation, &l->position, l->head) != 3)
        *l = (struct st_published_head){0};
    return ST_OK;
}
