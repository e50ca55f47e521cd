/* composed_commits.c - makes commits of the composed repository, and splits them; see composed.h. */
#include "api/commits/composed.h"

#include "base/util/text_scan.h"

#include <stdio.h>

void st_composed_add_data(struct st_buf *stream, struct st_str bytes)
{
    st_buf_printf(stream, "data %zu\n", bytes.n);
    st_buf_add_line(stream, bytes);
}

static enum st_code no_memory(struct st_git *g)
{
    return st_fail(g->fault, ST_NO_MEMORY, "out of memory");
}

enum st_code st_composed_commit(struct st_git *g, struct st_buf *stream,
                                char commit[ST_OBJECT_ID_SIZE])
{
    /* A branch that is reset to nothing is not written. */
    st_buf_add_text(stream, "\nget-mark :1\nreset " ST_COMPOSED_DRAFT "\n\ndone\n");
    if (stream->failed)
        return no_memory(g);

    const char *const args[] = {"fast-import", "--quiet", "--done", "--date-format=raw-permissive",
                                NULL};
    return st_git_make(g, (struct st_git_call){args, .input = st_buf_str(stream)}, commit);
}

static enum st_code read_output(struct st_git *g, const char *const *args, struct st_str input,
                                struct st_buf *out)
{
    return st_git_must(g, &(struct st_git_call){args, .input = input, .out = out});
}

enum st_code st_composed_find_base(struct st_git *g, const char *revision,
                                   char base[ST_OBJECT_ID_SIZE], struct st_members *members)
{
    /* Imports form a chain, so this order shows the newest one first. */
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    const char *const args[] = {"log",
                                "-1",
                                "--topo-order",
                                "--no-show-signature",
                                "--no-mailmap",
                                "--fixed-strings",
                                ("--author=" ST_IMPORTER),
                                "--format=Base: %H%n%B",
                                revision,
                                "--",
                                NULL};
    enum st_code code = read_output(g, args, ST_STR(""), &text);
    if (code != ST_OK)
        return code;

    st_members_field(st_buf_str(&text), "Base: ", base, ST_OBJECT_ID_SIZE);
    if (!st_members_read(st_buf_str(&text), members))
        return st_fail(g->fault, ST_CONFLICT, "%.40s does not build on the target branches",
                       revision);
    return ST_OK;
}

/* A merge would take the files of a repository that has left for deleted, or for moved to one that has come. */
enum st_code st_composed_check_work(struct st_git *g, const char *revision, const char *target)
{
    char base[ST_OBJECT_ID_SIZE];
    struct st_members then, now;
    if (!st_target_has_members(target) || st_members_parse(target, &now) != NULL)
        return ST_OK;
    if (st_composed_find_base(g, revision, base, &then) != ST_OK)
        return g->fault->code;

    ST_AUTO(st_buf_release) struct st_buf tips = st_buf_new(), found = st_buf_new();
    ST_EACH_MEMBER (m, &then)
        st_buf_printf(&tips, "%s\n", m->tip);
    if (read_output(g, ST_GIT_ARGS("cat-file", "--batch-check=%(objecttype)"), st_buf_str(&tips),
                    &found) != ST_OK)
        return g->fault->code;

    struct st_str types = st_buf_str(&found);
    ST_EACH_MEMBER (m, &then) {
        if (!st_str_equal(st_take_until(&types, '\n'), ST_STR("commit")))
            return st_fail(g->fault, ST_NOT_FOUND,
                           "its work builds on the commit %.12s of %s, which is gone; fetch it "
                           "from the earlier clone",
                           m->tip, m->name);

        bool has_left = st_member_named(&now, m->name) == NULL;
        if (has_left && !st_git_ask(g, NULL, "diff-tree", "--quiet", base, revision, "--", m->name))
            return st_fail(g->fault, ST_CONFLICT,
                           "its work changes %s, which the rule no longer names; add that again "
                           "with `strata rules --land`",
                           m->name);
    }
    return ST_OK;
}

/* --- splitting -------------------------------------------------------------------------------- */

static void ask_for_trees(const struct st_members *members, struct st_str commit,
                          struct st_buf *names)
{
    ST_EACH_MEMBER (m, members)
        st_buf_printf(names, "%.*s:%s\n", (int)commit.n, commit.p, m->name);
}

/* An entry of the log is "COMMIT PARENTS", two lines for the author, and the message. */
static bool is_chain(struct st_str log, struct st_str base)
{
    for (struct st_str parent = base; log.n > 0;) {
        struct st_str entry = st_take_until(&log, '\0');
        struct st_str parents = st_take_until(&entry, '\n');
        struct st_str commit = st_take_until(&parents, ' ');
        if (!st_str_equal(parents, parent))
            return false;
        parent = commit;
    }
    return true;
}

static void list_commits(struct st_composed_work *work, struct st_str log, const char *base,
                         const char *head, struct st_buf *names)
{
    bool is_squashed = !is_chain(log, st_str_of(base));
    ask_for_trees(work->members, st_str_of(base), names);
    while (log.n > 0) {
        struct st_str message = st_take_until(&log, '\0');
        struct st_str ids = st_take_until(&message, '\n');
        struct st_str name = st_take_until(&message, '\n');
        struct st_str address = st_take_until(&message, '\n');
        st_buf_printf(&work->authors, "%.*s\n%.*s\n", (int)name.n, name.p, (int)address.n,
                      address.p);
        st_buf_add_item(&work->messages, message);
        ask_for_trees(work->members, is_squashed ? st_str_of(head) : st_take_until(&ids, ' '),
                      names);
        if (is_squashed)
            return;
    }
}

static enum st_code refuse_outside(struct st_git *g, const char *base, const char *head,
                                   const struct st_members *members)
{
    ST_AUTO(st_buf_release) struct st_buf changed = st_buf_new();
    enum st_code code = read_output(g, ST_GIT_ARGS("diff-tree", "-z", "--name-only", base, head),
                                    ST_STR(""), &changed);
    for (struct st_str rest = st_buf_str(&changed); code == ST_OK && rest.n > 0;) {
        const char *name = st_take_until(&rest, '\0').p;
        if (st_member_named(members, name) == NULL)
            code = st_fail(g->fault, ST_CONFLICT, ST_OUTSIDE_MEMBERS, name);
    }
    return code;
}

enum st_code st_composed_work_read(struct st_git *g, const char *base, const char *head,
                                   struct st_composed_work *work)
{
    ST_AUTO(st_buf_release) struct st_buf log = st_buf_new(), names = st_buf_new();
    work->messages = work->authors = work->trees = st_buf_new();
    if (strcmp(base, head) == 0)
        return ST_OK;

    const char *const args[] = {"log",
                                "-z",
                                "--reverse",
                                "--first-parent",
                                "--no-show-signature",
                                "--format=%H %P%n%an%n%ae%n%B",
                                head,
                                "--not",
                                base,
                                "--",
                                NULL};
    enum st_code code = refuse_outside(g, base, head, work->members);
    if (code == ST_OK)
        code = read_output(g, args, ST_STR(""), &log);
    if (code != ST_OK)
        return code;

    list_commits(work, st_buf_str(&log), base, head, &names);
    if (names.failed || work->messages.failed || work->authors.failed)
        return no_memory(g);

    code = read_output(g, ST_GIT_ARGS("cat-file", "--batch-check=%(objectname)"),
                       st_buf_str(&names), &work->trees);
    if (code == ST_OK && strstr(st_buf_text(&work->trees), " missing\n") != NULL)
        return st_fail(g->fault, ST_CONFLICT, "a commit leaves one of the repositories empty");
    return code;
}

struct part_walk {
    struct st_str messages, authors, trees;
    size_t index, count; /* of the member, and of all */
    struct st_str tree, message, name, address;
};

static struct st_str take_tree(struct part_walk *walk)
{
    struct st_str own = {0};
    for (size_t i = 0; i < walk->count; i++) {
        struct st_str tree = st_take_until(&walk->trees, '\n');
        if (i == walk->index)
            own = tree;
    }
    return own;
}

static struct part_walk walk_begin(const struct st_composed_work *work, const struct st_member *m)
{
    struct part_walk walk = {st_buf_str(&work->messages), st_buf_str(&work->authors),
                             st_buf_str(&work->trees), (size_t)(m - work->members->list),
                             .count = work->members->count};
    ST_ASSERT(walk.index < walk.count);
    walk.tree = take_tree(&walk);
    return walk;
}

/* Goes to the next commit that changes the member. */
static bool walk_on(struct part_walk *walk)
{
    for (struct st_str before = walk->tree; walk->messages.n > 0;) {
        walk->message = st_take_until(&walk->messages, '\0');
        walk->name = st_take_until(&walk->authors, '\n');
        walk->address = st_take_until(&walk->authors, '\n');
        walk->tree = take_tree(walk);
        if (!st_str_equal(walk->tree, before))
            return true;
    }
    return false;
}

void st_composed_work_trees(const struct st_composed_work *work, const struct st_member *m,
                            struct st_buf *out)
{
    for (struct part_walk walk = walk_begin(work, m); walk_on(&walk);)
        st_buf_add_line(out, walk.tree);
}

/* One commit may stand for those of several members. So if its author is any of the users, each member takes its own. */
static enum st_code commit_part(const struct st_composed_work *work, const struct part_walk *walk,
                                struct st_git *to, char head[ST_OBJECT_ID_SIZE])
{
    char tree[ST_OBJECT_ID_SIZE], parent[ST_OBJECT_ID_SIZE];
    (void)snprintf(tree, sizeof tree, "%.*s", (int)walk->tree.n, walk->tree.p);
    memcpy(parent, head, sizeof parent);

    char name[ST_PATH_SIZE], address[ST_PATH_SIZE];
    (void)snprintf(name, sizeof name, "GIT_AUTHOR_NAME=%.*s", (int)walk->name.n, walk->name.p);
    (void)snprintf(address, sizeof address, "GIT_AUTHOR_EMAIL=<%.*s>", (int)walk->address.n,
                   walk->address.p);
    bool is_user = work->users != NULL && strstr(work->users, strchr(address, '<')) != NULL;

    const char *const author[] = {name, address, NULL};
    const char *const args[] = {"commit-tree", "--no-gpg-sign", "-p", parent, tree, NULL};
    struct st_git_call call = {args, is_user ? NULL : author, .input = walk->message};
    return st_git_make(to, call, head);
}

enum st_code st_composed_work_split(const struct st_composed_work *work, const struct st_member *m,
                                    struct st_git *to, char head[ST_OBJECT_ID_SIZE])
{
    enum st_code code = ST_OK;
    memcpy(head, m->tip, ST_OBJECT_ID_SIZE);
    for (struct part_walk walk = walk_begin(work, m); code == ST_OK && walk_on(&walk);)
        code = commit_part(work, &walk, to, head);
    return code;
}

void st_composed_work_release(struct st_composed_work *work)
{
    if (work->messages.alloc == NULL)
        return;

    st_buf_release(&work->messages);
    st_buf_release(&work->authors);
    st_buf_release(&work->trees);
}

enum st_code st_git_copy_objects(struct st_git *from, struct st_str revisions, struct st_git *to)
{
    ST_AUTO(st_buf_release) struct st_buf pack = st_buf_new();
    struct st_git packer = st_git_like(from, from->cwd);
    packer.output_max = SIZE_MAX;
    enum st_code code = read_output(
        &packer, ST_GIT_ARGS("pack-objects", "--quiet", "--revs", "--stdout"), revisions, &pack);
    if (code != ST_OK)
        return code;
    return read_output(to, ST_GIT_ARGS("unpack-objects", "-q", "--strict"), st_buf_str(&pack),
                       NULL);
}
