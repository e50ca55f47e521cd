/* projects.c - finds all of Claude Code's projects on this machine; see projects.h. */
#include "frontends/cli/agents/projects.h"

#include "api/internal/front_sharing.h"
#include "base/util/text_scan.h"
#include "frontends/cli/agents/project_clone.h"

struct project_survey {
    struct cli *c;
    const char *root;
    json_t *paths; /* of the visited projects, by their slug and by themselves */
    void (*visit)(void *arg, const struct project *project); /* NULL: it requests the links */
    void *arg;
    const char *slug; /* whose transcripts are being read */
    int status;
};

static void show(struct project_survey *y, const char *slug, struct project p)
{
    p.has_memory = st_tree_measure(p.memory, 0).count > 0;
    p.is_linked = p.name != NULL && (st_memory_folder_is_linked(y->root, slug, p.name) ||
                                     st_memory_folder_is_mirror(y->root, slug, p.name));
    if (p.path == NULL && !p.is_linked) {
        p.name = NULL;
        p.why_local =
            "its project was not found; start Claude Code there once, or except this folder";
    }
    if (y->visit != NULL && (p.path != NULL || p.has_memory))
        y->visit(y->arg, &p);
}

static void survey_directory(struct project_survey *y, const char *dir)
{
    struct clone clone;
    if (!clone_locate(y->c, y->root, dir, &clone) ||
        json_object_get(y->paths, clone.project.path) != NULL)
        return;

    clone_identify(y->c, &clone);
    (void)json_object_set_new(y->paths, clone.slug, json_true());
    (void)json_object_set_new_nocheck(y->paths, clone.project.path, json_true());
    const char *noted_doubt = st_memory_doubt_read(&y->c->texts, y->root, clone.slug);
    clone.project.has_new_doubt = clone.doubt[0] != '\0' && st_str_of(noted_doubt).n == 0;
    show(y, clone.slug, clone.project);
    if (y->visit == NULL && y->status == 0 && !clone_request_link(y->c, &clone))
        y->status = cli_cannot_write(y->c, strata_state_dir(y->c->s));
}

static int survey_transcript(void *arg, const char *name)
{
    struct project_survey *y = arg;
    const char *dir =
        clone_session_dir(y->c, st_path_in(y->root, "projects/%s/%s", y->slug, name).text);
    survey_directory(y, dir);
    return dir != NULL;
}

/* Claude Code does not list the projects of headless sessions. But the hook's notes and the transcripts have them. */
static int find_project(void *arg, const char *slug)
{
    struct project_survey *y = arg;
    y->slug = slug;
    survey_directory(y, clone_read_note(y->c, y->root, slug).path);
    if (json_object_get(y->paths, slug) == NULL)
        (void)st_env_posix()->list(NULL, st_path_in(y->root, "projects/%s", slug).text,
                                   survey_transcript, y);
    return 0;
}

static int show_if_lost(void *arg, const char *slug)
{
    struct project_survey *y = arg;
    struct st_clone_note note = clone_read_note(y->c, y->root, slug);
    const char *memory = cli_format(y->c, "%s/projects/%s/memory", y->root, slug);
    if (json_object_get(y->paths, slug) == NULL && !st_text_starts(st_str_of(slug), ST_SPARE_SLUG))
        show(y, slug, (struct project){.memory = memory, .name = note.name});
    return 0;
}

static int survey_all(struct project_survey y)
{
    const char *file = clone_project_list(y.c, y.root);
    json_auto_t *settings = clone_load_settings(file), *paths = json_object();
    if (settings == NULL && st_exists(file) && y.visit != NULL)
        cli_warn(y.c, "%s is not readable JSON, so each project is found only at its next session",
                 file);

    const char *dir;
    json_t *ignored;
    y.paths = paths;
    json_object_foreach(json_object_get(settings, "projects"), dir, ignored)
    {
        survey_directory(&y, dir);
    }
    (void)st_env_posix()->list(NULL, st_path_in(y.root, "projects").text, find_project, &y);
    (void)st_env_posix()->list(NULL, st_path_in(y.root, "projects").text, show_if_lost, &y);
    return y.status;
}

void projects_survey(struct cli *c, const char *root,
                     void (*visit)(void *arg, const struct project *project), void *arg)
{
    (void)survey_all((struct project_survey){.c = c, .root = root, .visit = visit, .arg = arg});
}

int projects_link_all(struct cli *c, const char *root)
{
    int status = survey_all((struct project_survey){.c = c, .root = root});
    int code = st_memory_folders_link(c->s);
    if (code == STRATA_OK)
        code = st_track_look_again(c->s);
    return code == STRATA_OK ? status : cli_fail(c, code);
}
