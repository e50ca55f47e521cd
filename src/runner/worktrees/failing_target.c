/* failing_target.c - see failing_target.h. */
#include "runner/worktrees/failing_target.h"

#include <inttypes.h>
#include <stdlib.h>

static struct st_pathname path_of(struct host *h, const struct tree_rules *rules)
{
    return st_path_in(strata_state_dir(h->s), "work/failing-%016" PRIx64, tree_rules_mark(rules));
}

/* Leaves its id and a newline in caller->out. */
static bool find_tree(struct host *h, struct tree_caller *caller, const char *revision)
{
    return st_git_do(tree_git_in(caller, host_dir(h)), "rev-parse", "--verify",
                     host_format(h, "%s^{tree}", revision));
}

void failing_target_note(struct host *h, const struct tree_rules *rules, const char *revision,
                         const char *output)
{
    ST_AUTO(tree_caller_release) struct tree_caller caller = {0};
    struct st_pathname path = path_of(h, rules);
    if (output == NULL)
        (void)st_file_remove(path.text);
    else if (find_tree(h, &caller, revision) && st_directory_make_above(path.text, 0777))
        (void)st_file_write(path.text, ST_FILE_OVERWRITE,
                            st_str_of(host_format(h, "%s%s", caller.out.p, output)));
}

const char *failing_target_output(struct host *h, const struct tree_rules *rules,
                                  const char *revision)
{
    ST_AUTO(tree_caller_release) struct tree_caller caller = {0};
    char *note = st_file_read(path_of(h, rules).text, STRATA_VALUE_SIZE_MAX, NULL);
    struct st_str rest = st_str_of(note);
    const char *output = NULL;
    if (note != NULL && find_tree(h, &caller, revision) && st_take_text(&rest, caller.out.p))
        output = host_format(h, "%s", rest.p);

    free(note);
    return output;
}
