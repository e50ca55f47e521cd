/*
 * audit_rewrites.c - see audit_rewrites.h.
 *
 * A changed line has a key: a hash of its text and its file, negated if the line is removed. So the keys of a
 * squash have the same sum as those of its commits, even if one of them rewrites the lines of another. If
 * commits were reordered, or Git has pruned some, the squash must have all keys of the lost commit.
 */
#include "actions/audit/audit_rewrites.h"

#include "base/os/file_io.h"
#include "base/util/text_scan.h"

/* The scopes of `names`. */
enum { FOLDER, BASE_NAME };

struct rewrite_search {
    struct audit_history *h;
    struct st_map names;  /* a number for each part of a path; a rename makes two numbers equal */
    struct st_map counts; /* by a key and the id of a commit */
    struct st_map sums;   /* by a sum: the target's newest commit with it */
};

/* --- the keys --------------------------------------------------------------------------------- */

static size_t key_of(size_t seed, struct st_str text)
{
    uint64_t parts[] = {seed, st_checksum(text.p, text.n)};
    return (size_t)st_checksum(parts, sizeof parts);
}

/* A new file follows its renamed folder, so the two parts of a path are numbered separately. */
static size_t number_of(struct rewrite_search *s, size_t part, struct st_str path)
{
    if (path.n > 1 && st_take_text(&path, "\""))
        path.n--;

    struct st_str folder = path;
    while (folder.n > 0 && folder.p[folder.n - 1] != '/')
        folder.n--;

    struct st_str name = {path.p + folder.n, path.n - folder.n};
    size_t *number = st_map_at(&s->names, part, part == FOLDER ? folder : name);
    if (*number == 0)
        *number = key_of(part, part == FOLDER ? folder : name);
    return *number;
}

static void join_names(struct rewrite_search *s, size_t part, struct st_str from, struct st_str to)
{
    size_t kept = number_of(s, part, from);
    size_t replaced = number_of(s, part, to);
    for (size_t i = 0; i < s->names.count && kept != replaced; i++)
        if (s->names.list[i].value == replaced)
            s->names.list[i].value = kept;
}

static void read_renames(struct rewrite_search *s, struct st_str patches)
{
    struct st_str from = ST_STR("");
    while (patches.n > 0) {
        struct st_str line = st_take_until(&patches, '\n');
        if (st_take_text(&line, "rename from ")) {
            from = line;
        } else if (st_take_text(&line, "rename to ")) {
            join_names(s, FOLDER, from, line);
            join_names(s, BASE_NAME, from, line);
        }
    }
}

struct patch_place {
    struct audit_commit *commit;
    struct st_str path, objects; /* the second is "OLD..NEW", perhaps with a mode behind it */
};

static void add_key(struct rewrite_search *s, const struct patch_place *at, struct st_str text,
                    bool is_added)
{
    size_t key = key_of(number_of(s, FOLDER, at->path) + number_of(s, BASE_NAME, at->path), text);
    if (!is_added)
        key = 0 - key;
    at->commit->sum += key;
    *st_map_at(&s->counts, key, at->commit->id) += 1;
}

/* The object of a binary file stands for its lines. An absent file has the object zero. */
static void add_object(struct rewrite_search *s, const struct patch_place *at, struct st_str object,
                       bool is_added)
{
    if (strspn(object.p, "0") < object.n)
        add_key(s, at, object, is_added);
}

static void read_line(struct rewrite_search *s, struct patch_place *at, struct st_str line)
{
    bool makes_path = st_text_starts(line, "rename to ") || st_text_starts(line, "new file ");
    if (st_take_text(&line, "diff --git ")) {
        at->path = (struct st_str){line.p, line.n / 2};
    } else if (st_take_text(&line, "rename to ")) {
        at->path = line;
    } else if (st_take_text(&line, "index ")) {
        at->objects = line;
    } else if (st_take_text(&line, "Binary files ")) {
        add_object(s, at, st_take_until(&at->objects, '.'), false);
        (void)st_take_text(&at->objects, ".");
        add_object(s, at, st_take_until(&at->objects, ' '), true);
    } else if (st_take_text(&line, ">") || st_take_text(&line, "new file ") ||
               st_take_text(&line, "new ")) {
        add_key(s, at, line, true);
    } else if (st_take_text(&line, "<") || st_take_text(&line, "deleted file ") ||
               st_take_text(&line, "old ")) {
        add_key(s, at, line, false);
    }

    /* A rename may be all that a commit does. So it has a key, but that is not part of the sum. */
    if (makes_path)
        *st_map_at(&s->counts, key_of(0, at->path), at->commit->id) = 1;
}

static void read_keys(struct rewrite_search *s, struct st_str patches)
{
    struct patch_place at = {.path = ST_STR(""), .objects = ST_STR("")};
    while (patches.n > 0) {
        struct st_str line = st_take_until(&patches, '\n');
        size_t commit = st_map_get(&s->h->numbers, 0, line);
        if (commit != 0) {
            at.commit = &s->h->commits[commit];
            at.commit->keys_begin = s->counts.count;
        } else if (at.commit != NULL) {
            read_line(s, &at, line);
            at.commit->keys_end = s->counts.count;
        }
    }
}

/* --- the carriers ----------------------------------------------------------------------------- */

static bool is_lost(const struct audit_history *h, size_t commit)
{
    return commit != 0 && h->commits[commit].place != AUDIT_ON_TARGET;
}

static bool is_missed(const struct audit_history *h, size_t commit)
{
    const struct audit_commit *c = &h->commits[commit];
    return is_lost(h, commit) && c->wanted && c->carrier == 0 &&
           audit_history_copy_of(h, commit) == 0;
}

/* Tries each series of lost commits that ends in `last`. */
static void match_sums(struct rewrite_search *s, size_t last)
{
    struct audit_history *h = s->h;
    size_t sum = 0;
    for (size_t first = last; is_lost(h, first); first = audit_history_first_parent(h, first)) {
        sum += h->commits[first].sum;
        size_t carrier = st_map_get(&s->sums, sum, ST_STR(""));
        if (sum == 0 || carrier == 0 || audit_history_reaches(h, last, carrier))
            continue;

        /* A commit that only moves lines or files has no effect on the sum, which thus proves nothing. */
        for (size_t at = last; at != 0 && at <= first; at = audit_history_first_parent(h, at))
            if (h->commits[at].sum != 0)
                h->commits[at].carrier = carrier;
    }
}

static bool has_all_keys(const struct rewrite_search *s, struct st_str id,
                         const struct audit_commit *lost)
{
    for (size_t i = lost->keys_begin; i < lost->keys_end; i++) {
        const struct st_map_entry *key = &s->counts.list[i];
        size_t needed = key->value;

        /* To move a line is neither to add it nor to remove it. */
        if (st_map_get(&s->counts, 0 - key->scope, lost->id) == 0)
            needed += st_map_get(&s->counts, 0 - key->scope, id);
        if (st_map_get(&s->counts, key->scope, id) < needed)
            return false;
    }
    return lost->keys_begin < lost->keys_end;
}

/* Such a commit has replaced the lost one alone, with other content. So the landed work was changed. */
static bool is_amend(const struct audit_history *h, size_t commit, size_t lost)
{
    for (size_t child = 1; child < lost; child++)
        if (audit_history_first_parent(h, child) == lost)
            return false;
    return st_str_equal(h->commits[commit].parents, h->commits[lost].parents);
}

static void find_carriers(struct rewrite_search *s)
{
    struct audit_history *h = s->h;
    for (size_t i = h->count; i > 0; i--)
        if (!is_lost(h, i))
            *st_map_at(&s->sums, h->commits[i].sum, ST_STR("")) = i;
    for (size_t i = 1; i <= h->count; i++)
        match_sums(s, i);

    for (size_t lost = 1; lost <= h->count; lost++) {
        for (size_t i = 1; i <= h->count && is_missed(h, lost); i++) {
            bool has_change = h->commits[i].wanted && !is_lost(h, i) &&
                              has_all_keys(s, h->commits[i].id, &h->commits[lost]);
            if (has_change && !audit_history_reaches(h, lost, i) && !is_amend(h, i, lost))
                h->commits[lost].carrier = i;
        }
    }
}

enum st_code audit_rewrites_find(struct audit_history *h)
{
    bool has_missed = false;
    ST_AUTO(st_buf_release) struct st_buf ids = st_buf_new();
    for (size_t i = 1; i <= h->count; i++) {
        has_missed |= is_missed(h, i);
        if (h->commits[i].wanted || is_lost(h, i))
            st_buf_printf(&ids, "%.*s\n", (int)h->commits[i].id.n, h->commits[i].id.p);
    }
    if (!has_missed)
        return ST_OK;

    struct st_git_call call = {
        .args = ST_GIT_ARGS("diff-tree", "--stdin", "--root", "--unified=0", "-M", "--no-prefix",
                            "--diff-merges=first-parent", "--full-index",
                            "--output-indicator-new=>", "--output-indicator-old=<"),
        .input = st_buf_str(&ids)};
    struct st_str patches;
    enum st_code code = audit_history_ask(h, call, &patches);

    struct rewrite_search s = {.h = h};
    read_renames(&s, patches);
    read_keys(&s, patches);
    find_carriers(&s);

    bool has_memory = !ids.failed;
    has_memory &= st_map_release(&s.names);
    has_memory &= st_map_release(&s.counts);
    has_memory &= st_map_release(&s.sums);
    return has_memory ? code : st_fail(h->git->fault, ST_NO_MEMORY, "out of memory");
}

size_t audit_rewrites_revert_of(const struct audit_history *h, size_t sum, size_t landed,
                                size_t carrier)
{
    size_t revert = 0;
    long times_applied = 1;
    for (size_t i = h->count; i > 0 && sum != 0; i--) {
        /* The revert may be in the same squash. */
        const struct audit_commit *c = &h->commits[i];
        bool is_later = is_lost(h, i) ? c->carrier == carrier && i < landed : i < carrier;
        if (is_later && c->sum == sum)
            times_applied++;
        if (is_later && c->sum == 0 - sum) {
            times_applied--;
            revert = is_lost(h, i) ? carrier : i;
        }
    }
    return times_applied > 0 ? 0 : revert;
}
