#include "engine/sync/catalog.h"

#include "base/util/alloc.h"
#include "engine/store/log/undo_replacements.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

void st_catalog_release(struct st_catalog *c)
{
    free(c->pieces);
    st_snapshot_head_release(&c->snapshot);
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

uint64_t st_catalog_reach(const struct st_catalog *c, enum st_log_kind kind, struct st_writer w)
{
    const struct st_piece *p = st_catalog_last(c, kind, w);
    uint64_t covered = st_vector_get(&c->snapshot.covers, w);
    return p != NULL && p->last > covered ? p->last : covered;
}

bool st_catalog_vector(const struct st_catalog *c, struct st_vector *out)
{
    bool good = st_vector_join(out, &c->snapshot.covers);
    for (size_t i = 0; good && i < c->piece_count; i++)
        if (st_log_kind_has_records(c->pieces[i].kind))
            good = st_vector_raise(out, c->pieces[i].writer, c->pieces[i].last);
    return good;
}

/* --- names ------------------------------------------------------------------------------------ */

static const char *const prefixes[] = {[ST_LOG_MAIN] = "log-",
                                       [ST_LOG_RELAYED] = "relay-",
                                       [ST_LOG_SNAPSHOT] = "snapshot-",
                                       [ST_LOG_STRONG] = "strong-"};

static bool kind_of(const char *path, enum st_log_kind *kind)
{
    for (*kind = ST_LOG_MAIN; strncmp(path, prefixes[*kind], strlen(prefixes[*kind])) != 0; ++*kind)
        if (*kind == ST_LOG_STRONG)
            return false;
    return true;
}

void st_piece_path(const struct st_piece *p, char out[ST_ENTRY_SIZE])
{
    snprintf(out, ST_ENTRY_SIZE,
             "%s%016" PRIx64 "-%016" PRIx64 "/%016" PRIu64 "/%016" PRIu64 "-%016" PRIu64
             "-%016" PRIx64,
             prefixes[p->kind], p->writer.replica, p->writer.epoch, p->segment, p->first, p->last,
             p->checksum);
}

/* Reads the path of a piece, or of a directory above one. Accepts only our own spelling. */
static bool path_parse(const char *path, bool directory, struct st_piece *p)
{
    char ours[ST_ENTRY_SIZE];
    size_t n = strlen(path);
    if (!kind_of(path, &p->kind))
        return false;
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
    size_t id_size; /* bytes, not digits */
    size_t entry_count;
    char directory[ST_ENTRY_SIZE]; /* the last one so far */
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
    bool directory, plain;
    char id[ST_OBJECT_ID_SIZE];
    char path[ST_ENTRY_SIZE]; /* a longer one is cut, and so is none of ours */
};

/* An entry of a tree is "<mode> <name>", a NUL, and the bytes of its id. */
static bool entry_take(struct st_str *tree, const char *above, size_t id_size, struct tree_entry *e)
{
    struct st_str name = st_take_until(tree, '\0'), mode = st_take_until(&name, ' ');
    if (tree->n < id_size)
        return false;
    struct st_str id = st_take_front(tree, id_size);
    for (size_t i = 0; i < id_size; i++)
        snprintf(e->id + 2 * i, 3, "%02x", (unsigned char)id.p[i]);
    e->directory = st_str_equal(mode, ST_STR("40000"));
    e->plain = st_str_equal(mode, ST_STR("100644"));
    return snprintf(e->path, sizeof e->path, "%s%s%.*s", above, above[0] != '\0' ? "/" : "",
                    (int)name.n, name.p) > 0;
}

/* A newer version may add entries beside ours; they are skipped, whatever is below them. */
static bool of_a_later_version(const char *path)
{
    enum st_log_kind kind;
    size_t n = strspn(path, "abcdefghijklmnopqrstuvwxyz0123456789-");
    return n > 0 && (path[n] == '\0' || path[n] == '/') && !kind_of(path, &kind);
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
    if (same ? p->first != before->last + 1 : p->first != 1 && !st_log_kind_has_records(p->kind))
        return refused(l, e->path, "the records before it are missing, or are there twice");
    if (p->segment != (same && before->segment == p->segment ? before->segment : p->first))
        return refused(l, e->path, "it is not in its segment");
    return ST_OK;
}

static enum st_code take_snapshot_head(struct tree_listing *l, const struct tree_entry *e)
{
    ST_AUTO(st_snapshot_parser_release) struct st_snapshot_parser parser;
    struct st_str rest;
    st_snapshot_parser_init(&parser, l->git->alloc);
    enum st_code code = st_git_object_read(l->git, e->id, ST_PIECE_SIZE_MAX, &rest);
    if (code != ST_OK)
        return code;
    while (code == ST_OK && !st_snapshot_has_head(&parser)) {
        const char *end = memchr(rest.p, '\n', rest.n);
        struct st_str line = st_take_front(&rest, end != NULL ? (size_t)(end + 1 - rest.p) : 0);
        code = st_line_is_sealed(line) ? st_snapshot_parse(&parser, line) : ST_DAMAGED;
    }
    if (code == ST_VERSION)
        return st_fail(l->git->fault, code,
                       "the Git ref with a replica's records was made by a newer Strata; update "
                       "Strata on this machine");
    if (code != ST_OK || l->catalog->snapshot.covers.count > 0 || parser.head.covers.count == 0)
        return refused(l, e->path, "it is not the head of the only snapshot");
    l->catalog->snapshot = parser.head;
    parser.head = (struct st_snapshot_head){0};
    return ST_OK;
}

static enum st_code take_tree(struct tree_listing *l, const char *id, const char *path);

static enum st_code take_entry(struct tree_listing *l, const struct tree_entry *e)
{
    const char *at = e->path;
    struct st_piece p = {0};
    if (!e->directory && !e->plain)
        return refused(l, at, "neither a plain file nor a directory");
    if (++l->entry_count > ST_CATALOG_ENTRIES_MAX)
        return st_fail(l->git->fault, ST_LIMIT, "it has more than %d entries",
                       ST_CATALOG_ENTRIES_MAX);
    enum st_code code = e->plain ? st_git_object_size(l->git, e->id, &p.size) : ST_OK;
    if (code != ST_OK)
        return code;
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
        memcpy(l->directory, e->path, sizeof e->path);
        return ordered ? take_tree(l, e->id, at)
                       : refused(l, at, "it is out of order, or there twice");
    }
    memcpy(p.id, e->id, strlen(e->id) + 1);
    code = piece_follows(l, e, &p);
    if (code == ST_OK && p.kind == ST_LOG_SNAPSHOT && p.first == 1)
        code = take_snapshot_head(l, e);
    return code == ST_OK ? st_catalog_add(l->catalog, &p, 1, l->git->fault) : code;
}

/* `id`: of a tree or a commit. */
static enum st_code take_tree(struct tree_listing *l, const char *id, const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf tree = {.alloc = l->git->alloc};
    char name[ST_OBJECT_ID_SIZE + 8];
    struct st_str rest;
    snprintf(name, sizeof name, "%s^{tree}", id);
    enum st_code code = st_git_object_read(l->git, name, ST_PIECE_SIZE_MAX, &rest);
    st_buf_add_str(&tree, rest);
    if (tree.failed)
        return st_fail(l->git->fault, ST_NO_MEMORY, "out of memory");
    for (rest = st_buf_str(&tree); code == ST_OK && rest.n > 0;) {
        struct tree_entry e;
        code = entry_take(&rest, path, l->id_size, &e) ? take_entry(l, &e)
                                                       : refused(l, path, "it is cut short");
    }
    return code;
}

enum st_code st_catalog_read(struct st_git *g, const char *commit, struct st_catalog *out)
{
    struct tree_listing l = {.git = g, .catalog = out, .id_size = strlen(commit) / 2};
    memset(out, 0, sizeof *out);
    enum st_code code = take_tree(&l, commit, "");
    if (code == ST_OK && out->manifest[0] == '\0')
        code = st_fail(g->fault, ST_DAMAGED, "it has no entry `strata`");
    if (code != ST_OK)
        st_catalog_release(out);
    return code;
}

/* --- manifest --------------------------------------------------------------------------------- */

#define KEPT_FROM        ",\"kept_from\":"
#define WORKSPACE_FORMAT ",\"workspace_format\":"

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
    if (m->kept_from > 0)
        n += snprintf(out + n, ST_MANIFEST_TEXT_SIZE - (size_t)n, KEPT_FROM "%" PRIu64,
                      m->kept_from);
    return n + snprintf(out + n, ST_MANIFEST_TEXT_SIZE - (size_t)n,
                        WORKSPACE_FORMAT "%" PRIu32 "}\n", m->workspace_format);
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
    const char *format = strstr(text + end, WORKSPACE_FORMAT);
    if (format != NULL)
        out->workspace_format = (uint32_t)strtoul(format + strlen(WORKSPACE_FORMAT), NULL, 10);
    const char *kept_from = strstr(text + end, KEPT_FROM);
    out->kept_from = kept_from != NULL ? strtoull(kept_from + strlen(KEPT_FROM), NULL, 10) : 0;
    return ST_OK;
}
