/*
 * ignored_shared.c - asks what becomes of the shared files that one of the user's ignore rules has come to match.
 *
 * The rule may mean that they are private, or only that commits should lack them. So they go on hold, and an operator
 * decides once for each rule. As with all ignore rules (ignore_rules.c), a lost line ends no hold.
 *
 * <home>/ignored-shared has a line "STATE\tSINCE_MS\tPATH\tRULE" for each such file. The first update creates it. The
 * rules of that time may be years old, so their files keep syncing until the answer.
 */
#include "api/files/rules/ignored_shared.h"

#include "api/files/git/ignored_paths.h"
#include "api/files/git/staging.h"
#include "api/files/list/entry_state.h"
#include "api/files/rules/candidates.h"
#include "api/files/rules/ignore_rules.h"
#include "api/internal/privacy_questions.h"

#include <inttypes.h>

/* The file has these letters. */
enum ignored_state { HELD = 'h', ASKED = 'a', SHARED = 's' };

struct ignored_file {
    enum ignored_state state;
    uint64_t since_ms;
    struct st_pathname path, rule;
    bool is_rule_gone; /* only of a hold, which then has this letter: */
};
#define HELD_WITHOUT_RULE 'g'

/* --- the list --------------------------------------------------------------------------------- */

static struct st_pathname list_file(const strata *s)
{
    return st_path_in(s->files->home, "ignored-shared");
}

static struct st_pathname pathname_of(struct st_str text)
{
    struct st_pathname name;
    (void)snprintf(name.text, sizeof name.text, "%.*s", (int)text.n, text.p);
    return name;
}

/* A damaged state counts as a hold. */
static bool take_file(struct st_str *rest, struct ignored_file *out)
{
    struct st_str line;
    if (!st_line_next(rest, &line))
        return false;

    struct st_str state = st_take_until(&line, '\t'), since = st_take_until(&line, '\t');
    bool is_valid = state.n == 1 && (state.p[0] == ASKED || state.p[0] == SHARED);
    out->state = is_valid ? (enum ignored_state)state.p[0] : HELD;
    out->is_rule_gone = state.n == 1 && state.p[0] == HELD_WITHOUT_RULE;
    out->since_ms = 0;
    (void)st_take_digits(&since, UINT64_MAX / 16, &out->since_ms);
    out->path = pathname_of(st_take_until(&line, '\t'));
    out->rule = pathname_of(line);
    return true;
}

static void add_file(struct st_buf *list, const struct ignored_file *file)
{
    int letter = file->state == HELD && file->is_rule_gone ? HELD_WITHOUT_RULE : (int)file->state;
    st_buf_printf(list, "%c\t%" PRIu64 "\t%s\t%s\n", letter, file->since_ms, file->path.text,
                  file->rule.text);
}

/* Each update asks about each held file, so the list is read only when it has changed. */
static struct st_ignored_shared *current_list(strata *s)
{
    struct st_ignored_shared *list = &s->files->ignored_shared;
    struct st_file_stamp stamp = st_file_stamp_follow(list_file(s).text);
    if (st_file_stamp_equal(&stamp, &list->stamp))
        return list;

    struct st_fault ignored; /* the next call reads it again */
    st_ignored_shared_release(list);
    list->text = st_buf_new();
    (void)st_file_get(list_file(s).text, ST_FILE_SIZE_MAX, &list->text, &list->stamp, &ignored);
    for (struct st_str rest = st_buf_str(&list->text), line; st_line_next(&rest, &line);) {
        size_t offset = (size_t)(line.p - list->text.p);
        (void)st_take_until(&line, '\t');
        (void)st_take_until(&line, '\t');
        *st_map_at(&list->offsets, 0, st_take_until(&line, '\t')) = offset + 1;
    }
    return list;
}

static bool find_file(strata *s, const char *path, struct ignored_file *out)
{
    const struct st_ignored_shared *list = current_list(s);
    size_t offset = st_map_get(&list->offsets, 0, st_str_of(path));
    if (offset == 0)
        return false;

    struct st_str rest = st_text_from(st_buf_str(&list->text), offset - 1);
    return take_file(&rest, out);
}

static int store(strata *s, const struct st_buf *text)
{
    struct st_ignored_shared *list = current_list(s);
    if (text->failed)
        return st_lib_no_memory(s);
    if (list->stamp.inode != 0 && st_str_equal(st_buf_str(text), st_buf_str(&list->text)))
        return STRATA_OK;

    struct st_fault fault;
    st_ignored_shared_release(list);
    if (st_file_put(s->log.env, list_file(s).text, st_buf_str(text), text->n > 0, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    return STRATA_OK;
}

bool st_ignored_shared_is_held(strata *s, const char *path)
{
    struct ignored_file file;
    return find_file(s, path, &file) && file.state == HELD;
}

/* --- following the rules ---------------------------------------------------------------------- */

/* A file that is tracked by name was chosen in spite of the rules. */
static bool is_shared_by_directory(const struct st_file_entry *e)
{
    return e != NULL && e->kind == ST_ENTRY_FILE && e->scope == ST_SCOPE_DIRECTORY &&
           e->content != 0 && !e->file.is_named && !e->is_dropped;
}

static bool is_ignored(const struct st_path_candidate *c)
{
    return c->scope == ST_SCOPE_NONE &&
           st_str_equal(st_str_of(c->skipped), ST_STR(ST_SKIP_IGNORED));
}

static int find_ignored(strata *s, struct st_buf *paths)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates shared = {0};
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (is_shared_by_directory(e))
            st_path_candidates_add(&shared, (struct st_path_candidate){.path = e->path});

    int code = st_path_candidates_judge(s, &shared);
    for (size_t i = 0; code == STRATA_OK && i < shared.count; i++)
        if (is_ignored(&shared.list[i]))
            st_buf_add_item(paths, st_str_of(shared.list[i].path));
    return paths->failed ? st_lib_no_memory(s) : code;
}

/* Appends the files that are ignored now. `fresh` gets the paths of those that go on hold. */
static int add_ignored(strata *s, struct st_buf *list, struct st_map *listed, struct st_buf *paths,
                       struct st_buf *fresh)
{
    ST_AUTO(st_buf_release) struct st_buf rules = st_buf_new();
    int code = find_ignored(s, paths);
    if (code == STRATA_OK && paths->n > 0)
        code = st_git_deciding_rules(s, st_buf_str(paths), &rules);

    bool is_first = current_list(s)->stamp.inode == 0;
    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
    struct st_str rule_list = st_buf_str(&rules);
    for (struct st_str rest = st_buf_str(paths); code == STRATA_OK && rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0'), rule = st_take_until(&rule_list, '\0');
        struct ignored_file file;
        if (!find_file(s, path.p, &file)) {
            file = (struct ignored_file){is_first ? ASKED : HELD, now_ms, pathname_of(path),
                                         .rule = pathname_of(rule)};
            if (!is_first)
                st_buf_add_item(fresh, path);
        }
        file.is_rule_gone = false;
        add_file(list, &file);
        *st_map_at(listed, 0, path) = 1;
    }
    return code;
}

static void begin_holds(strata *s, struct st_str fresh)
{
    struct ignored_file first;
    if (fresh.n == 0 || !find_file(s, fresh.p, &first))
        return;

    bool has_more = strlen(fresh.p) + 1 < fresh.n;
    st_lib_notice(s,
                  "the ignore rule `%s` matches the shared file %s%s, whose changes now stay here "
                  "until you decide: strata pending",
                  first.rule.text, fresh.p, has_more ? " and more" : "");
    if (st_git_stages_new_files(s))
        st_git_unstage_covered(s, fresh);
}

/* Without `asks_git`, it only drops the lines of files that are no longer shared. `directory` may be NULL. */
static int renew(strata *s, bool asks_git, const char *directory)
{
    ST_AUTO(st_buf_release)
    struct st_buf list = st_buf_new(), paths = st_buf_new(), fresh = st_buf_new();
    struct st_map listed = {0};
    int code = asks_git ? add_ignored(s, &list, &listed, &paths, &fresh) : STRATA_OK;

    struct ignored_file file;
    for (struct st_str rest = st_buf_str(&current_list(s)->text); take_file(&rest, &file);) {
        const char *path = file.path.text;
        bool is_reviewed = directory != NULL && st_path_is_within(path, directory);
        bool outlasts_rule = !asks_git || (file.state == HELD && !is_reviewed);
        file.is_rule_gone |= asks_git;
        if (outlasts_rule && st_map_get(&listed, 0, st_str_of(path)) == 0 &&
            is_shared_by_directory(st_files_entry(s, path)))
            add_file(&list, &file);
    }
    list.failed |= !st_map_release(&listed);

    if (code == STRATA_OK)
        code = store(s, &list);
    if (code == STRATA_OK)
        begin_holds(s, st_buf_str(&fresh));
    return code;
}

/* Nobody would answer in a job. */
static bool may_ask(strata *s)
{
    return s->files->preview == NULL && st_files_is_main_worktree(s) &&
           !st_log_is_ephemeral(&s->log) && st_files_has_tracked(s->files) && st_git_can_ignore(s);
}

int st_ignored_shared_follow(strata *s, bool have_rules_changed)
{
    if (!may_ask(s))
        return STRATA_OK;

    /* A process may have stored new rules, and died before it came here. */
    struct st_file_stamp stamp = current_list(s)->stamp;
    bool is_outdated =
        stamp.inode == 0 || stamp.mtime_ns < st_file_mtime_ns(st_ignore_rules_file(s).text);
    bool asks_git = have_rules_changed || is_outdated;
    int code = renew(s, asks_git, NULL);
    if (code == STRATA_OK && asks_git)
        st_file_touch(list_file(s).text);
    return code;
}

int st_ignored_shared_review(strata *s, const char *directory)
{
    return may_ask(s) ? renew(s, true, directory) : STRATA_OK;
}

/* --- the question ----------------------------------------------------------------------------- */

static bool is_open(strata *s, const struct ignored_file *file)
{
    return file->state != SHARED && is_shared_by_directory(st_files_entry(s, file->path.text));
}

void st_ignored_shared_each(strata *s, st_privacy_question_visit *visit, void *arg)
{
    if (!st_files_find(s) || current_list(s)->text.n == 0 || st_files_list(s) != STRATA_OK)
        return;

    struct ignored_file file;
    for (struct st_str rest = st_buf_str(&current_list(s)->text); take_file(&rest, &file);)
        if (is_open(s, &file))
            visit(arg, &(struct st_privacy_question){file.rule.text, file.rule.text, file.path.text,
                                                     file.since_ms, file.state == HELD,
                                                     file.is_rule_gone});
}

int st_ignored_shared_keep(strata *s, const char *rule_or_path, bool *is_found)
{
    ST_AUTO(st_buf_release) struct st_buf list = st_buf_new();
    struct ignored_file file;
    *is_found = false;
    for (struct st_str rest = st_buf_str(&current_list(s)->text); take_file(&rest, &file);) {
        bool is_meant =
            strcmp(file.rule.text, rule_or_path) == 0 || strcmp(file.path.text, rule_or_path) == 0;
        if (is_meant && is_open(s, &file)) {
            file.state = SHARED;
            *is_found = true;
        }
        add_file(&list, &file);
    }
    return *is_found ? store(s, &list) : STRATA_OK;
}

/* The outermost folder is enough, and keeps the list of exceptions short. */
static const char *name_to_except(const struct st_path_candidates *folders, const char *path)
{
    const char *name = path;
    for (const struct st_path_candidate *c = folders->list; c < folders->list + folders->count; c++)
        if (is_ignored(c) && st_path_is_within(name, c->path))
            name = c->path;
    return name;
}

/* The command line adds a slash to the name of a folder. */
static bool is_same_rule(const char *rule, const char *given)
{
    struct st_str rest = st_str_of(given);
    return st_take_text(&rest, rule) && (rest.n == 0 || st_str_equal(rest, ST_STR("/")));
}

int st_ignored_shared_list(strata *s, const char *rule, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    struct ignored_file file;
    for (struct st_str rest = st_buf_str(&current_list(s)->text); take_file(&rest, &file);)
        if (is_same_rule(file.rule.text, rule) && is_open(s, &file))
            st_buf_add_item(&paths, st_str_of(file.path.text));
    if (paths.n == 0)
        return STRATA_OK;

    ST_AUTO(st_path_candidates_release) struct st_path_candidates folders = {0};
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (e->kind == ST_ENTRY_FOLDER)
            st_path_candidates_add(&folders, (struct st_path_candidate){.path = e->path});

    int code = st_path_candidates_judge(s, &folders);
    for (struct st_str rest = st_buf_str(&paths); code == STRATA_OK && rest.n > 0;) {
        struct st_str name = st_str_of(name_to_except(&folders, st_take_until(&rest, '\0').p));
        if (!st_text_lists(st_buf_str(out), '\0', name))
            st_buf_add_item(out, name);
    }
    return paths.failed || out->failed ? st_lib_no_memory(s) : code;
}
