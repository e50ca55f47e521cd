/* composed.c - creates the composed repository, and moves its target branch; see composed.h. */
#include "api/commits/composed.h"

#include "base/git/git_layout.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define MOVE_FILE     "strata-move"
#define LOCK_FILE     "strata-import.lock"
#define FILE_SIZE_MAX (64u * 1024)
#define SHA1_DIGITS   40

/* At the top of a task's worktree, Git would pass the members' hooks by, and act on an index that is behind theirs.
 * Git reads this setting with each index, and quotes a bad value. Strata's own calls override it (git_command.c). */
#define TOP_GUARD_FILE "top-guard"
static const char top_guard[] =
    "[index]\nthreads = This folder only holds repositories, so run Git inside them\n";

struct composed {
    struct st_git *git;
    char dir[ST_PATH_SIZE]; /* Git's */
    int lock_fd;
    struct st_composition imported;
};

static enum st_code read_file(const char *dir, const char *name, struct st_buf *out,
                              struct st_fault *fault)
{
    return st_file_get(st_path_in(dir, "%s", name).text, FILE_SIZE_MAX, out, NULL, fault);
}

static enum st_code write_file(struct composed *c, const char *name, struct st_buf *text)
{
    if (text->failed)
        return st_fail(c->git->fault, ST_NO_MEMORY, "out of memory");
    return st_file_put(st_env_posix(), st_path_in(c->dir, "%s", name).text, st_buf_str(text), true,
                       c->git->fault);
}

static bool read_composition(const char *dir, struct st_composition *out)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_fault ignored;
    if (read_file(dir, ST_COMPOSED_FILE, &text, &ignored) != ST_OK)
        return false;

    st_members_field(st_buf_str(&text), "Folder: ", out->folder, sizeof out->folder);
    st_members_field(st_buf_str(&text), "Top: ", out->top, sizeof out->top);
    return st_members_read(st_buf_str(&text), &out->members);
}

bool st_composed_read(const char *root, struct st_composition *out)
{
    return read_composition(st_path_in(root, ".git").text, out);
}

static void print_composition(const struct st_composition *composition, struct st_buf *out)
{
    st_buf_printf(out, "Folder: %s\nTop: %s\n", composition->folder, composition->top);
    st_members_write(&composition->members, out);
}

static bool find_git_dir(const char *tree, char out[ST_PATH_SIZE])
{
    char own[ST_PATH_SIZE];
    return st_git_own_dir(tree, own) && st_git_common_dir(own, out);
}

/* An import reads several branches. It must not do so while a move begins. */
static enum st_code lock(struct composed *c, struct st_git *g)
{
    *c = (struct composed){.git = g, .lock_fd = -1};
    if (!find_git_dir(g->cwd, c->dir))
        return st_fail(g->fault, ST_NOT_FOUND, "%.200s is no Git repository", g->cwd);

    const struct st_env *env = st_env_posix();
    c->lock_fd =
        env->open(env->ctx, st_path_in(c->dir, LOCK_FILE).text, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (c->lock_fd < 0 || st_lock_await(env, c->lock_fd, ST_GIT_WAIT_MS) < 0)
        return st_fail(g->fault, ST_IO, "cannot lock %.200s/" LOCK_FILE, c->dir);

    (void)read_composition(c->dir, &c->imported);
    return ST_OK;
}

static void unlock(struct composed *c)
{
    st_fd_close(&c->lock_fd);
}

/* --- importing -------------------------------------------------------------------------------- */

static bool read_ref(struct st_git *g, const char *tree, const char *ref,
                     char id[ST_OBJECT_ID_SIZE])
{
    char dir[ST_PATH_SIZE];
    struct st_git there = st_git_like(g, tree);
    return find_git_dir(tree, dir) &&
           (st_git_ref_read(dir, ref, id) || st_git_resolve(&there, ref, id));
}

static bool is_repository(const char *folder)
{
    return st_exists(st_path_in(folder, ".git").text);
}

static enum st_code read_tips(struct st_git *g, struct st_composition *now)
{
    char head[ST_OBJECT_ID_SIZE];
    if (is_repository(now->folder) && read_ref(g, now->folder, "HEAD", head))
        memcpy(now->top, head, sizeof head);

    ST_EACH_MEMBER (m, &now->members) {
        m->head[0] = '\0';
        if (!read_ref(g, st_path_in(now->folder, "%s", m->name).text,
                      st_path_in("refs/heads", "%s", m->branch).text, m->tip))
            return st_fail(g->fault, ST_NOT_FOUND, "the repository %s has no branch %s", m->name,
                           m->branch);
    }
    return ST_OK;
}

/* After a reset, `git gc` would delete commits that the composed history needs. */
static enum st_code pin(struct st_git *g, const char *tree, const char *before, const char *now)
{
    if (strcmp(before, now) == 0)
        return ST_OK;

    ST_AUTO(st_buf_release) struct st_buf updates = st_buf_new();
    struct st_git there = st_git_like(g, tree);
    st_buf_printf(&updates, "update " ST_COMPOSED_PINS "%s %s\n", now, now);
    if (before[0] != '\0' && st_git_is_ancestor(&there, before, now))
        st_buf_printf(&updates, "delete " ST_COMPOSED_PINS "%s\n", before);

    const char *const args[] = {"update-ref", "--stdin", NULL};
    return st_git_must(&there, &(struct st_git_call){args, .input = st_buf_str(&updates)});
}

static enum st_code pin_tips(struct composed *c, const struct st_composition *now)
{
    enum st_code code = ST_OK;
    if (is_repository(now->folder) && st_git_has_commit(c->git, now->top))
        code = pin(c->git, now->folder, c->imported.top, now->top);

    ST_EACH_MEMBER (m, &now->members) {
        const struct st_member *before = st_member_named(&c->imported.members, m->name);
        if (code == ST_OK)
            code = pin(c->git, st_path_in(now->folder, "%s", m->name).text,
                       before != NULL ? before->tip : "", m->tip);
    }
    return code;
}

static enum st_code add_tree(struct st_git *g, const char *commit, const char *path,
                             struct st_buf *stream)
{
    struct st_str object;
    enum st_code code = st_git_object_read(g, commit, ST_GIT_OUTPUT_MAX, &object);
    if (code != ST_OK)
        return code;

    struct st_str tree = st_take_until(&object, '\n');
    (void)st_take_text(&tree, "tree ");
    st_buf_printf(stream, "M 040000 %.*s \"%s\"\n", (int)tree.n, tree.p, path);
    return ST_OK;
}

/* A parent's rules are not the members'. It usually even ignores their folders. */
static void exempt_members(struct st_git *g, const struct st_composition *now,
                           struct st_buf *stream)
{
    char name[ST_OBJECT_ID_SIZE + 16];
    struct st_str own;
    (void)snprintf(name, sizeof name, "%s:.gitignore", now->top);
    st_buf_add_text(stream, "D .gitattributes\n");
    if (st_git_object_read(g, name, ST_GIT_OUTPUT_MAX, &own) != ST_OK)
        return;

    ST_AUTO(st_buf_release) struct st_buf rules = st_buf_new();
    st_buf_add_line(&rules, own);
    ST_EACH_MEMBER (m, &now->members)
        st_buf_printf(&rules, "!/%s/\n!/%s/**\n", m->name, m->name);
    st_buf_add_text(stream, "M 644 inline .gitignore\n");
    st_composed_add_data(stream, st_buf_str(&rules));
    stream->failed |= rules.failed;
}

/* `parent` is "" for the first one. */
static enum st_code make_import(struct st_git *g, const struct st_composition *now,
                                const char *parent, char commit[ST_OBJECT_ID_SIZE])
{
    ST_AUTO(st_buf_release) struct st_buf stream = st_buf_new(), message = st_buf_new();
    st_buf_add_text(&message, "Import the repositories\n\n");
    st_members_write(&now->members, &message);
    st_buf_printf(&stream,
                  "commit " ST_COMPOSED_DRAFT "\nmark :1\ncommitter " ST_IMPORTER " %" PRIu64
                  " +0000\n",
                  st_clock_ms(ST_CLOCK_WALL) / 1000);
    st_composed_add_data(&stream, st_buf_str(&message));
    if (parent[0] != '\0')
        st_buf_printf(&stream, "from %s\n", parent);

    struct st_git reader = st_git_like(g, g->cwd);
    enum st_code code = add_tree(&reader, now->top, "", &stream);
    exempt_members(&reader, now, &stream);
    ST_EACH_MEMBER (m, &now->members)
        if (code == ST_OK)
            code = add_tree(&reader, m->tip, m->name, &stream);
    st_git_release(&reader);
    return code == ST_OK ? st_composed_commit(g, &stream, commit) : code;
}

/* `result` is that of a move that has just ended, or NULL. */
static enum st_code import(struct composed *c, struct st_composition now, const char *result)
{
    enum st_code code = read_tips(c->git, &now);
    if (code != ST_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new(), before = st_buf_new();
    print_composition(&now, &text);
    print_composition(&c->imported, &before);
    if (result == NULL && st_str_equal(st_buf_str(&text), st_buf_str(&before)))
        return ST_OK;

    char target[ST_OBJECT_ID_SIZE] = "", commit[ST_OBJECT_ID_SIZE];
    if (!read_ref(c->git, c->git->cwd, ST_COMPOSED_TARGET, target))
        target[0] = '\0';
    code = pin_tips(c, &now);
    if (code == ST_OK)
        code = make_import(c->git, &now, result != NULL ? result : target, commit);

    const char *const args[] = {"update-ref", "-m", "strata import", ST_COMPOSED_TARGET, commit,
                                target,       NULL};
    if (code == ST_OK)
        code = st_git_must(c->git, &(struct st_git_call){.args = args});
    return code == ST_OK ? write_file(c, ST_COMPOSED_FILE, &text) : code;
}

/* Half of a task must not pass for the user's work. */
static bool is_moving(const struct composed *c)
{
    return st_exists(st_path_in(c->dir, MOVE_FILE).text);
}

enum st_code st_composed_import(struct st_git *g)
{
    ST_AUTO(unlock) struct composed c;
    enum st_code code = lock(&c, g);
    if (code != ST_OK || is_moving(&c) || c.imported.members.count == 0)
        return code;
    return import(&c, c.imported, NULL);
}

/* --- setting up ------------------------------------------------------------------------------- */

/* Each step can be repeated, and the guard comes last. */
static enum st_code create(struct st_git *g, const char *root, const char *tip)
{
    struct st_pathname guard = st_path_in(root, ".git/" TOP_GUARD_FILE);
    if (st_exists(guard.text))
        return ST_OK;

    const char *format =
        strlen(tip) == SHA1_DIGITS ? "--object-format=sha1" : "--object-format=sha256";
    const char *const args[] = {"init", "--quiet", "--template=", "--initial-branch=none",
                                format, NULL};
    if (!st_directory_make_above(guard.text, 0700))
        return st_fail(g->fault, ST_IO, "cannot make %.200s: %s", root, strerror(errno));
    if (st_git_must(g, &(struct st_git_call){.args = args}) != ST_OK ||
        !st_git_do(g, "config", "core.hooksPath", st_path_in(root, ".git/hooks").text) ||
        !st_git_do(g, "config", "commit.gpgSign", "false") ||
        !st_git_do(g, "config", "includeIf.onbranch:strata/.path", TOP_GUARD_FILE))
        return g->fault->code;
    return st_file_put(st_env_posix(), guard.text, st_str_of(top_guard), false, g->fault);
}

static void add_alternate(const char *tree, struct st_buf *lines)
{
    char dir[ST_PATH_SIZE];
    if (!find_git_dir(tree, dir))
        return;

    struct st_pathname line = st_path_in(dir, "objects\n");
    if (strstr(st_buf_text(lines), line.text) == NULL)
        st_buf_add_text(lines, line.text);
}

/* Earlier commits need the objects of a repository that has left the rule, for as long as that exists. */
static enum st_code borrow_objects(struct composed *c, const struct st_composition *now)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new(), earlier = st_buf_new();
    (void)read_file(c->dir, "objects/info/alternates", &earlier, c->git->fault);
    for (struct st_str rest = st_buf_str(&earlier); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        if (st_is_directory(st_path_in("", "%.*s", (int)line.n, line.p).text))
            st_buf_add_line(&lines, line);
    }

    add_alternate(now->folder, &lines);
    ST_EACH_MEMBER (m, &now->members)
        add_alternate(st_path_in(now->folder, "%s", m->name).text, &lines);
    return write_file(c, "objects/info/alternates", &lines);
}

enum st_code st_composed_set_up(const char *root, const char *state_dir, const char *folder,
                                const struct st_members *members, struct st_fault *fault)
{
    struct st_git git;
    struct st_composition now = {.members = *members};
    st_git_init_at(&git, ST_GIT_FOR_LANDING, root, fault);
    (void)snprintf(now.folder, sizeof now.folder, "%s", folder);

    ST_AUTO(unlock) struct composed c = {.lock_fd = -1};
    enum st_code code = read_tips(&git, &now);
    if (code == ST_OK)
        code = create(&git, root, now.members.list[0].tip);
    if (code == ST_OK)
        code = lock(&c, &git);
    if (code != ST_OK || is_moving(&c))
        return code;

    /* Strata's commands look for the workspace there. */
    (void)st_link_make(st_path_in(c.dir, "strata").text, state_dir);
    code = borrow_objects(&c, &now);
    if (code == ST_OK && now.top[0] == '\0')
        code = st_composed_copy_files(&git, folder, now.top);
    return code == ST_OK ? import(&c, now, NULL) : code;
}

/* --- moves ------------------------------------------------------------------------------------ */

static bool target_is_at(struct composed *c, const char *commit)
{
    char target[ST_OBJECT_ID_SIZE];
    return read_ref(c->git, c->git->cwd, ST_COMPOSED_TARGET, target) && strcmp(target, commit) == 0;
}

enum st_code st_composed_move_write(struct st_git *g, const struct st_composed_move *move)
{
    ST_AUTO(unlock) struct composed c;
    enum st_code code = lock(&c, g);
    if (code != ST_OK)
        return code;
    if (!target_is_at(&c, move->base))
        return st_fail(g->fault, ST_CONFLICT, "a target branch has moved");

    /* No branch has these commits yet, and `git gc` may run before an interrupted move is finished. */
    ST_EACH_MEMBER (m, &move->members)
        if (code == ST_OK)
            code = pin(g, st_path_in(c.imported.folder, "%s", m->name).text, "", m->head);
    if (code != ST_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_printf(&text, "Task: %s\nBase: %s\nResult: %s\n", move->task, move->base, move->result);
    st_members_write(&move->members, &text);
    return write_file(&c, MOVE_FILE, &text);
}

enum st_code st_composed_move_read(struct st_git *g, struct st_composed_move *out)
{
    ST_AUTO(st_buf_release) struct st_buf buffer = st_buf_new();
    struct st_pathname dir = st_path_in(g->cwd, ".git");
    enum st_code code = read_file(dir.text, MOVE_FILE, &buffer, g->fault);
    if (code != ST_OK)
        return code;

    struct st_str text = st_buf_str(&buffer);
    st_members_field(text, "Task: ", out->task, sizeof out->task);
    st_members_field(text, "Base: ", out->base, sizeof out->base);
    st_members_field(text, "Result: ", out->result, sizeof out->result);
    if (!st_members_read(text, &out->members) || !st_object_id_valid(out->result))
        return st_fail(g->fault, ST_DAMAGED, "%.200s/" MOVE_FILE " is damaged", dir.text);
    return ST_OK;
}

enum st_code st_composed_move_end(struct st_git *g, const struct st_composed_move *move,
                                  bool has_landed)
{
    ST_AUTO(unlock) struct composed c;
    enum st_code code = lock(&c, g);

    /* If the branch has left the base, an earlier process has died right after this import. */
    if (code == ST_OK && has_landed && target_is_at(&c, move->base))
        code = import(&c, c.imported, move->result);
    if (code == ST_OK && !st_file_remove(st_path_in(c.dir, MOVE_FILE).text))
        code = st_fail(g->fault, ST_IO, "cannot remove %.200s/" MOVE_FILE, c.dir);
    return code;
}
