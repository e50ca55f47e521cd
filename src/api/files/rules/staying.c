/* staying.c - see staying.h. */
#include "api/files/rules/staying.h"

#include "api/files/git/ignored_paths.h"
#include "api/files/list/entry_state.h"
#include "api/files/list/followed_links.h"
#include "api/files/rules/claude_imports.h"
#include "api/files/rules/ignore_rules.h"
#include "api/files/rules/scan.h"
#include "api/files/rules/skill_links.h"
#include "api/internal/absent_files.h"
#include "base/os/utf8_snprintf.h"
#include "base/pure/shell_quoting.h"
#include "engine/privacy/client_homes.h"

/* A command has room for few notices, so the files of further groups are only counted. */
#define GROUPS_NAMED 4
/* A notice has 512 bytes, and must not end within its command. */
#define OPERANDS_SIZE_MAX 240

#define CACHES                                                                                     \
    "cache/ caches/ *-cache/ *_cache/ build/ dist/ target/ coverage/ tmp/ *.cache *.pyc *.o "      \
    "*.class *.lock"
/* With one of these, vendor/ is the work of a package manager. */
#define VENDORING_FILES                                                                            \
    "modules.txt autoload.php bundle ../go.mod ../composer.json ../Gemfile ../Cargo.toml "         \
    "../package.json"

/* --- which files ------------------------------------------------------------------------------ */

static struct st_str parent_of(const char *path)
{
    struct st_str parent = {path, strlen(path) - 1};
    while (parent.n > 0 && path[parent.n - 1] != '/')
        parent.n--;
    return parent;
}

static bool may_be_own_work(strata *s, const char *path)
{
    for (struct st_str rest = ST_STR(VENDORING_FILES); rest.n > 0;) {
        struct st_str sign = st_take_until(&rest, ' ');
        if (st_exists(st_path_in(s->files->root, "%s%.*s", path, (int)sign.n, sign.p).text))
            return false;
    }
    return st_name_is_one_of(st_str_of(path), "vendor/* */vendor/*");
}

/* A verdict has only the first reason, and a client's login is also named like credentials. */
static bool is_state_of_client(const struct st_path_candidate *c)
{
    if (strcmp(c->skipped, ST_SKIP_CREDENTIALS) == 0)
        return st_linked_home_part_of(st_str_of(c->path)) != ST_HOME_PART_SHARED;
    return strstr(c->skipped, ST_OF_THIS_MACHINE) != NULL;
}

bool st_staying_may_surprise(strata *s, const struct st_path_candidate *c)
{
    /* `share --clients` has promised that the clients' state stays. */
    if (c->skipped != NULL && st_files_have_links(s) && is_state_of_client(c))
        return false;
    if (c->skipped == NULL || c->is_guess)
        return c->is_guess;

    struct st_str name = st_str_of(c->path + parent_of(c->path).n);
    if (!st_path_is_in_whole_directory(s, c->path) || st_name_is_one_of(name, CACHES))
        return false;
    if (strcmp(c->skipped, ST_SKIP_DEPENDENCY) == 0)
        return may_be_own_work(s, c->path);

    static const char *const reasons[] = {ST_SKIP_CREDENTIALS, ST_SKIP_ADOPTED,
                                          ST_SKIP_REPOSITORY,  ST_SKIP_WORKSPACE,
                                          ST_OF_THIS_MACHINE,  ST_SKIP_EARLIER};
    for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++)
        if (strstr(c->skipped, reasons[i]) != NULL)
            return true;
    return false;
}

/* A verdict has only the first reason, which may hide a rule of the user. This clears `skipped` of quiet names. */
static void drop_quiet(strata *s, struct st_path_candidates *all)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new(), ignored = st_buf_new();
    for (struct st_path_candidate *c = all->list; c < all->list + all->count; c++)
        if (st_staying_may_surprise(s, c) && !st_path_is_excepted(s, c->path))
            st_buf_add(&paths, c->path, strlen(c->path) + 1);
        else
            c->skipped = NULL;
    if (paths.n > 0)
        (void)st_git_ignored_below(s, "", st_buf_str(&paths), &ignored);

    /* The ignore rules count only below a tracked folder, so one that is itself ignored says nothing. */
    struct st_map is_ignored = {0};
    for (struct st_str rest = st_buf_str(&ignored); rest.n > 0;)
        *st_map_at(&is_ignored, 0, st_take_until(&rest, '\0')) = 1;
    for (struct st_path_candidate *c = all->list; c < all->list + all->count; c++)
        if (st_map_get(&is_ignored, 0, st_str_of(c->path)) != 0 && strcmp(c->rule, "./") == 0)
            c->skipped = NULL;
    (void)st_map_release(&is_ignored);
}

/* --- the messages ----------------------------------------------------------------------------- */

/* The files, or the folders, that have one parent and one reason. */
struct staying_group {
    struct st_path_candidate first;
    size_t count, covered_count; /* all, and those that the command shares */
    struct st_buf operands;      /* of `strata track` */
};

static void set_operand(struct staying_group *group, const char *operand)
{
    st_buf_reset(&group->operands);
    st_buf_add_char(&group->operands, ' ');
    st_buf_add_shell_word(&group->operands, operand);
    group->covered_count = group->count;
}

static void use_rule_if_matching(void *arg, const struct st_remark *rule)
{
    struct staying_group *group = arg;
    char negation[ST_PATH_SIZE];
    st_format_whole(negation, sizeof negation, "!%s", rule->path);
    if (st_name_matches(st_str_of(rule->path), st_str_of(group->first.path), true))
        set_operand(group, negation);
}

/* Clears `skipped` of each member. */
static void gather(strata *s, struct st_path_candidates *all, struct staying_group *group)
{
    const struct st_path_candidate *first = &group->first;
    bool is_used_from_outside = st_files_have_links(s);
    for (struct st_path_candidate *c = all->list; c < all->list + all->count; c++) {
        bool is_alike = c->skipped != NULL && strcmp(c->skipped, first->skipped) == 0 &&
                        st_path_is_directory(c->path) == st_path_is_directory(first->path);
        if (!is_alike || !st_str_equal(parent_of(c->path), parent_of(first->path)))
            continue;

        c->skipped = NULL;
        group->count++;
        struct st_pathname place = st_place_of(s, c->path);
        const char *operand = is_used_from_outside ? place.text : c->path;
        if (group->count > 1 && group->operands.n + strlen(operand) > OPERANDS_SIZE_MAX)
            continue;
        group->covered_count++;
        st_buf_add_text(&group->operands, strchr("-!", operand[0]) != NULL ? " ./" : " ");
        st_buf_add_shell_word(&group->operands, operand);
    }

    if (st_path_is_directory(first->path) && st_path_is_in_whole_directory(s, first->path))
        st_buf_add_text(&group->operands, " --all");
    if (strcmp(first->skipped, ST_SKIP_FORMER_RULE) == 0 && st_path_is_directory(first->rule))
        set_operand(group, is_used_from_outside ? st_place_of(s, first->rule).text : first->rule);
    if (strcmp(first->skipped, ST_SKIP_ADOPTED) == 0 && group->covered_count < group->count)
        (void)st_ignore_rules_each(s, false, use_rule_if_matching, group);
}

static void describe_group(strata *s, struct st_path_candidates *all, size_t index,
                           struct st_buf *out)
{
    struct staying_group group = {all->list[index], .operands = st_buf_new()};
    gather(s, all, &group);
    if (group.count == 1)
        st_buf_printf(out, "%s stays on this machine (%s); to share it", group.first.path,
                      group.first.skipped);
    else
        st_buf_printf(out,
                      "%s stays on this machine, with %zu more in its folder (%s); to share %s",
                      group.first.path, group.count - 1, group.first.skipped,
                      group.covered_count < group.count ? "the first ones" : "them");
    st_buf_printf(out, ", run: strata track%s", st_buf_text(&group.operands));
    st_buf_release(&group.operands);
}

static void give_notice(void *s, const char *text)
{
    st_lib_notice(s, "%s", text);
}

/* Each path ends with a NUL. The last ones are the newest, so they are named first. Returns whether any is. */
static bool describe(strata *s, struct st_str paths, void (*say)(void *arg, const char *text),
                     void *arg)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates all = {0};
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    if (paths.n == 0 || st_paths_list_skipped(s, paths, &all) != STRATA_OK)
        return false;

    drop_quiet(s, &all);
    size_t count = 0;
    for (size_t i = all.count; i-- > 0;) {
        if (all.list[i].skipped == NULL || ++count > GROUPS_NAMED)
            continue;
        describe_group(s, &all, i, &text);

        /* `track` withdraws a notice by its shared name, so that is replaced only when it is printed. */
        say(arg,
            say == give_notice ? st_buf_text(&text) : st_path_as_seen(s, st_buf_text(&text)).text);
        st_buf_reset(&text);
    }
    if (count <= GROUPS_NAMED)
        return count > 0;

    st_buf_printf(&text, "%zu more %s on this machine; `strata track` lists all with their reasons",
                  count - GROUPS_NAMED, count == GROUPS_NAMED + 1 ? "file stays" : "files stay");
    say(arg, st_buf_text(&text));
    return true;
}

/* --- telling ---------------------------------------------------------------------------------- */

static struct st_pathname told_file(const strata *s)
{
    return st_path_in(s->files->home, "named-local");
}

void st_staying_tell(strata *s, const struct st_path_candidates *skipped)
{
    ST_AUTO(st_buf_release) struct st_buf told = st_buf_new(), fresh = st_buf_new();
    struct st_map is_told = {0};
    struct st_fault ignored; /* then the operator hears of a file twice */
    (void)st_file_get(told_file(s).text, ST_FILE_SIZE_MAX, &told, NULL, &ignored);
    for (struct st_str rest = st_buf_str(&told); rest.n > 0;)
        *st_map_at(&is_told, 0, st_take_until(&rest, '\0')) = 1;
    for (const struct st_path_candidate *c = skipped->list; c < skipped->list + skipped->count; c++)
        if (++*st_map_at(&is_told, 0, st_str_of(c->path)) == 1)
            st_buf_add(&fresh, c->path, strlen(c->path) + 1);
    (void)st_map_release(&is_told);

    /* `track` and `share` list what they skip by themselves. */
    if (!s->files->is_adopting)
        (void)describe(s, st_buf_str(&fresh), give_notice, s);
    if (fresh.n > 0)
        (void)st_file_write(told_file(s).text, ST_FILE_APPEND, st_buf_str(&fresh));
}

void st_staying_describe(strata *s, void (*say)(void *arg, const char *text), void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf told = st_buf_new(), paths = st_buf_new();
    struct st_fault ignored;
    if (!st_files_find(s) || st_files_list(s) != STRATA_OK)
        return;

    st_claude_imports_describe(s, say, arg);
    st_skill_links_describe(s, say, arg);

    /* Every client's folder has sessions or the like, so these would be in every status. */
    struct st_map homes = {0};
    (void)st_file_get(told_file(s).text, ST_FILE_SIZE_MAX, &told, NULL, &ignored);
    for (struct st_str rest = st_buf_str(&told); rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        if (path.n > 0 && st_path_is_in_whole_directory(s, path.p) &&
            (st_files_have_links(s) ||
             st_machine_local_reason_cached(s->files->root, path.p, &homes) == NULL))
            st_buf_add(&paths, path.p, path.n + 1);
    }
    (void)st_map_release(&homes);
    if (describe(s, st_buf_str(&paths), say, arg))
        say(arg, "to keep such a file local and end its warning, use `strata track --except PATH`");
}
