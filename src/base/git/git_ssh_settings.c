/* git_ssh_settings.c - see git_ssh_settings.h. */
#include "base/git/git_ssh_settings.h"

#include "base/git/git_address.h"
#include "base/git/git_internal.h"
#include "base/os/process_sandbox.h"
#include "base/pure/shell_quoting.h"
#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdlib.h>

/* `ssh -G` may look up a name, or run a command of the user's configuration. */
#define QUERY_MS        5000
#define CONFIG_SIZE_MAX (1u << 20)

/* A call may have its own environment. So a shell prints the variables, in the format of `git config -z`. */
static const char list_settings[] =
    "printf '%s\\n%s\\0' GIT_SSH_COMMAND \"$GIT_SSH_COMMAND\" GIT_SSH \"$GIT_SSH\" "
    "GIT_SSH_VARIANT \"$GIT_SSH_VARIANT\" sandbox \"$" ST_CONFINED_VARIABLE "\" "
    "login \"$HOME $SSH_AUTH_SOCK $KRB5CCNAME $SSH_ASKPASS_REQUIRE\"\n"
    "git config -z --type=bool-or-str --get-regexp "
    "'^(core.sshcommand|ssh.variant|strata.sshmultiplexing)$' || [ $? = 1 ]";

/* Runs in the directory and the environment of `call`. Its failure is no failure of the runner. */
static bool query(const struct st_git *g, const struct st_git_call *call,
                  struct st_git_call question)
{
    struct st_fault ignored;
    struct st_git git = *g;
    git.fault = &ignored;
    git.local_ms = QUERY_MS;

    question.name = "config";
    question.dir = call->dir;
    question.environment = call->environment;
    return st_git_must(&git, &question) == ST_OK;
}

/* --- Git's settings --------------------------------------------------------------------------- */

static const char *remote_of(const struct st_git_call *call)
{
    for (const char *const *arg = call->args; *arg != NULL; arg++)
        if (strcmp(*arg, "--") == 0)
            return arg[1];
    return NULL;
}

static bool find_host(const struct st_git *g, const struct st_git_call *call,
                      struct st_git_ssh_host *out)
{
    /* A pre-push hook would inherit our SSH command, and may work on other repositories. */
    bool is_push = strcmp(st_git_call_name(call), "push") == 0;
    const char *remote = remote_of(call);
    if (remote == NULL || remote[0] == '/' || (is_push && g->manner == ST_GIT_AS_PERSON))
        return false;

    const char *const of_url[] = {"ls-remote", "--get-url", "--", remote, NULL};
    const char *const for_push[] = {"remote", "get-url", "--push", "--all", "--", remote, NULL};
    const char *const for_fetch[] = {"remote", "get-url", "--", remote, NULL};
    const char *const *of_name = is_push ? for_push : for_fetch;

    ST_AUTO(st_buf_release) struct st_buf urls = st_buf_new();
    struct st_git_call question = {.args = strchr(remote, ':') != NULL ? of_url : of_name,
                                   .out = &urls};
    return query(g, call, question) && st_line_count(st_buf_str(&urls)) == 1 &&
           st_git_address_ssh_host(urls.p, out);
}

static struct st_str last_value(struct st_str listing, const char *key)
{
    struct st_str value = ST_STR("");
    while (listing.n > 0) {
        struct st_str entry = st_take_until(&listing, '\0');
        if (st_str_equal(st_take_until(&entry, '\n'), st_str_of(key)))
            value = entry;
    }
    return value;
}

static struct st_str variable_or_setting(struct st_str listing, const char *variable,
                                         const char *key)
{
    struct st_str value = last_value(listing, variable);
    return value.n > 0 ? value : last_value(listing, key);
}

bool st_ssh_is_openssh(struct st_str command, struct st_str variant)
{
    if (variant.n > 0 && !st_str_equal(variant, ST_STR("auto")))
        return st_str_equal(variant, ST_STR("ssh"));

    command = st_line_trim(command);
    char end = ' ';
    if (st_take_text(&command, "'"))
        end = '\'';
    else if (st_take_text(&command, "\""))
        end = '"';

    struct st_str program = st_take_until(&command, end);
    return st_str_equal(st_take_last(&program, '/'), ST_STR("ssh"));
}

static bool read_git_settings(const struct st_git *g, const struct st_git_call *call,
                              struct st_ssh_settings *out)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    if (!query(g, call, (struct st_git_call){.script = list_settings, .out = &text}))
        return false;

    struct st_str listing = st_buf_str(&text);
    bool is_off = st_str_equal(last_value(listing, "strata.sshmultiplexing"), ST_STR("false"));
    if (is_off || last_value(listing, "sandbox").n > 0)
        return false;

    struct st_str command = variable_or_setting(listing, "GIT_SSH_COMMAND", "core.sshcommand");
    struct st_str program = last_value(listing, "GIT_SSH");
    if (command.n > 0)
        st_buf_add_str(&out->command, st_text_trim(command, "\n"));
    else
        st_buf_add_shell_word(&out->command, program.n > 0 ? program.p : "ssh");

    st_buf_add_line(&out->identity, st_buf_str(&out->command));
    st_buf_add_line(&out->identity, last_value(listing, "login"));
    return st_ssh_is_openssh(st_buf_str(&out->command),
                             variable_or_setting(listing, "GIT_SSH_VARIANT", "ssh.variant"));
}

/* --- OpenSSH's settings ----------------------------------------------------------------------- */

static struct st_str take_config_word(struct st_str *line)
{
    static const char separators[] = " \t=\"";
    *line = st_text_trim(*line, separators);

    struct st_str word = {line->p, 0};
    while (word.n < line->n && strchr(separators, line->p[word.n]) == NULL)
        word.n++;
    *line = st_text_from(*line, word.n);
    return word;
}

bool st_ssh_config_forbids_multiplexing(struct st_str text)
{
    for (struct st_str line; st_line_next(&text, &line);) {
        struct st_str key = take_config_word(&line);
        struct st_str value = take_config_word(&line);
        if (st_text_is_one_of(key, ST_GIT_ARGS("ControlMaster", "ControlPath")) &&
            st_text_is_one_of(value, ST_GIT_ARGS("no", "false", "none")))
            return true;
    }
    return false;
}

static struct st_pathname full_path(const char *dir, struct st_str path)
{
    const char *home = getenv("HOME");
    if (home != NULL && st_take_text(&path, "~/"))
        dir = home;
    else if (st_take_text(&path, "/"))
        dir = "";
    return st_path_in(dir, "%.*s", (int)path.n, path.p);
}

/* `ssh -G` prints the same for an explicit "no" as for the default. So we look into the files that it has read. */
static bool is_forbidden_in_files(const char *dir, struct st_str debug_log)
{
    bool is_forbidden = false;
    for (struct st_str line; !is_forbidden && st_line_next(&debug_log, &line);) {
        if (!st_take_text(&line, "debug1: Reading configuration data "))
            continue;

        struct st_pathname path = full_path(dir, line);
        char *text = st_is_file(path.text) ? st_file_read(path.text, CONFIG_SIZE_MAX, NULL) : NULL;
        is_forbidden = st_ssh_config_forbids_multiplexing(st_str_of(text));
        free(text);
    }
    return is_forbidden;
}

/* The same path may name another key: in another folder, or after the user has replaced the file. */
static void add_key_file(struct st_buf *identity, const char *path)
{
    const struct st_env *env = st_env_posix();
    struct st_file_info info;
    if (env->look(env->ctx, path, &info) == 0)
        st_buf_printf(identity, "%" PRIu64 " %" PRIu64 "\n", info.inode, info.changed_ns);
}

static bool read_ssh_settings(const struct st_git *g, const struct st_git_call *call,
                              const struct st_git_ssh_host *host, struct st_ssh_settings *out)
{
    ST_AUTO(st_buf_release) struct st_buf options = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf debug_log = st_buf_new();
    struct st_git_call question = {
        .script = "exec /bin/sh -c \"$1\"' \"$@\"' ssh -G -v -T ${3:+-p \"$3\"} -- \"$2\"",
        .args = ST_GIT_ARGS(st_buf_text(&out->command), host->destination, host->port),
        .out = &options,
        .err = &debug_log};
    if (!query(g, call, question))
        return false;

    const char *dir = call->dir != NULL ? call->dir : g->cwd;
    for (struct st_str rest = st_buf_str(&options), line; st_line_next(&rest, &line);) {
        st_buf_add_line(&out->identity, line);
        if (st_text_starts(line, "controlpath "))
            return false;

        if (st_take_text(&line, "identityfile "))
            add_key_file(&out->identity, full_path(dir, line).text);
        else if (st_take_text(&line, "serveraliveinterval "))
            out->has_keepalive = !st_str_equal(line, ST_STR("0"));
    }
    return !is_forbidden_in_files(dir, st_buf_str(&debug_log));
}

bool st_ssh_settings_read(const struct st_git *g, const struct st_git_call *call,
                          struct st_ssh_settings *out)
{
    *out = (struct st_ssh_settings){.command = st_buf_new(), .identity = st_buf_new()};
    struct st_git_ssh_host host;
    bool is_allowed = find_host(g, call, &host) && read_git_settings(g, call, out) &&
                      read_ssh_settings(g, call, &host, out);
    return is_allowed && !out->command.failed && !out->identity.failed;
}

void st_ssh_settings_release(struct st_ssh_settings *settings)
{
    st_buf_release(&settings->command);
    st_buf_release(&settings->identity);
}
