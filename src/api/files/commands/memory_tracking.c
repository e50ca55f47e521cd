/* memory_tracking.c - see memory_tracking.h. */
#include "api/files/commands/memory_tracking.h"

#include "api/files/commands/new_owners.h"
#include "api/files/list/entry_state.h"
#include "api/files/list/followed_links.h"
#include "api/files/list/memory_state.h"
#include "api/files/rules/exceptions.h"

static int refuse_for_rule(strata *s, const char *given)
{
    st_lib_fail(s, ST_DENIED, "--except or --only keeps %.200s on this machine", given);
    return st_lib_hint_format(s,
                              "an operator can add its project with `strata share --clients --only "
                              "PROJECT`, or remove the rule's lines from %s",
                              st_project_rules_file(s->files->root).text);
}

/* 0.10.0 has tracked memory under its slug, and pending items about it still need their answers. */
static bool is_tracked_by_slug(const struct st_file_list *r, const char *path)
{
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (!st_entry_is_exception(e) && st_path_is_within(e->path, "projects/") &&
            st_path_is_within(path, e->path))
            return true;
    return false;
}

static int end_project_exception(strata *s, const char *given, const char *path, bool *is_ended)
{
    ST_AUTO(st_arena_reset) struct st_arena texts = {0};
    struct st_clone_note note;
    struct st_str rest = st_str_of(path + strlen("projects/"));
    const char *slug = st_arena_text(&texts, st_take_until(&rest, '/'));
    if (slug == NULL || !st_clone_note_read(&texts, s->files->root, slug, &note))
        return st_lib_no_memory(s);

    (void)st_take_text(&rest, "memory/");
    struct st_pathname linked = st_path_in(ST_LINKED "memory", "%s/%s", note.name, rest.p);
    const char *hint =
        "`strata share --clients` shares each project's memory, or says why it stays";
    int code = STRATA_OK;
    if (st_path_is_excepted(s, ST_LINKED_MEMORY)) {
        hint = "all projects are excepted; to share only some, run `strata share --clients --only "
               "PROJECT`, and then `strata track ~/.claude/projects/`";
    } else {
        code = st_exception_end(s, path, is_ended);
        if (code == STRATA_OK && note.name[0] != '\0')
            code = st_exception_end(s, linked.text, is_ended);

        /* The end of an exception does not say whose memory this is. */
        if (code == STRATA_OK && !*is_ended && rest.n == 0)
            *is_ended =
                st_file_remove(st_memory_state_file(s->files->root, ST_MEMORY_DOUBTS, slug).text);
    }
    if (code != STRATA_OK || *is_ended)
        return code;
    if (st_path_is_of_local_project(s, linked.text))
        return refuse_for_rule(s, given);

    st_lib_fail(s, ST_INVALID, "other machines would not find %.200s by this path", given);
    return st_lib_hint(s, hint);
}

int st_memory_track_check(strata *s, const char *given, bool *has_ended_exception)
{
    char path[ST_PATH_SIZE];
    *has_ended_exception = false;
    if (!st_files_have_links(s) || st_files_relative_any(s, given, path) != STRATA_OK)
        return STRATA_OK;

    int code = st_new_owner_answer(s, path, true, has_ended_exception);
    if (code != STRATA_OK || *has_ended_exception)
        return code;
    if (st_path_is_of_local_project(s, path))
        return refuse_for_rule(s, given);

    bool is_memory = st_patterns_cover("projects/*/memory", st_str_of(path), true);
    if (!is_memory || is_tracked_by_slug(&s->files->registry, path))
        return STRATA_OK;

    bool is_all = strcmp(path, "projects/") == 0;
    code = is_all ? st_exception_end(s, ST_LINKED_MEMORY, has_ended_exception)
                  : end_project_exception(s, given, path, has_ended_exception);
    if (code == STRATA_OK && is_all && !*has_ended_exception) {
        *has_ended_exception = true;
        return st_new_owners_agree_to_all(s);
    }
    if (code == STRATA_OK)
        st_lib_notice(s, "a project's memory is shared from its next session on, or now with "
                         "`strata share --clients`, which also says what stays");
    return code;
}

static bool is_host_of_shared_memory(strata *s, const char *word)
{
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        struct st_str name = st_link_name_within(e->path);
        if (e->kind == ST_ENTRY_FOLDER && st_take_text(&name, ST_LINKED_MEMORY) &&
            st_project_place_covers(st_text_trim(st_str_of(word), "/"), name))
            return strchr(word, '.') != NULL && !st_exists(st_place_of(s, word).text);
    }
    return false;
}

int st_memory_untrack_check(strata *s, const char *given)
{
    char path[ST_PATH_SIZE];
    if (!st_files_have_links(s))
        return STRATA_OK;

    int code = st_files_relative_any(s, given, path);
    bool is_outside = code == STRATA_DENIED && st_path_is_directory(given);
    bool is_host = code == STRATA_OK && is_host_of_shared_memory(s, path);
    if (!is_outside && !is_host)
        return STRATA_OK;

    if (is_host)
        st_lib_fail(s, ST_INVALID, "%s is no file, but a host of projects", path);
    return st_lib_hint_format(s, "to keep projects local, run: strata share --clients --except %s",
                              st_lib_shell_word(s, is_host ? path : given));
}
