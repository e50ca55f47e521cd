/* git_ssh_settings.c - see git_ssh_settings.h. */
#include "base/git/git_ssh_settings.h"

#include "base/git/git_address.h"
#include "base/git/git_internal.h"
#include "base/os/process_sandbox.h"
#include "base/pure/shell_quoting.h"
#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdio.h>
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

/* Runs in the environment of `call`, and by default in its directory. Its failure is no failure of the runner. */
static enum st_code query(const struct st_git *g, const struct st_git_call *call,
                          struct st_git_call question)
{
    struct st_fault ignored;
    struct st_git git = *g;
    git.fault = &ignored;
    git.local_ms = QUERY_MS;

    question.name = "config";
    if (question.dir == NULL)
        question.dir = call->dir;
    question.environment = call->environment;
    return st_git_must(&git, &question);
}

/* --- Git's settings --------------------------------------------------------------------------- */

/* Only a push may have several. */
static bool find_urls(const struct st_git *g, const struct st_git_call *call, struct st_buf *urls)
{
    bool is_push = st_git_call_is(call, "push") || st_git_call_is(call, "lfs");
    const char *remote = st_git_call_remote(call);
    if (remote == NULL || remote[0] == '/')
        return false;

    const char *const of_url[] = {"ls-remote", "--get-url", "--", remote, NULL};
    const char *const for_push[] = {"remote", "get-url", "--push", "--all", "--", remote, NULL};
    const char *const for_fetch[] = {"remote", "get-url", "--", remote, NULL};
    const char *const *of_name = is_push ? for_push : for_fetch;

    struct st_git_call question = {.args = strchr(remote, ':') != NULL ? of_url : of_name,
                                   .out = urls};
    return query(g, call, question) == ST_OK;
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

enum st_ssh_program st_ssh_program_of(struct st_str command, struct st_str variant)
{
    if (variant.n > 0 && !st_str_equal(variant, ST_STR("auto")))
        return st_str_equal(variant, ST_STR("ssh")) ? ST_SSH_OPENSSH : ST_SSH_OTHER;

    command = st_line_trim(command);
    char end = ' ';
    if (st_take_text(&command, "'"))
        end = '\'';
    else if (st_take_text(&command, "\""))
        end = '"';

    struct st_str path = st_take_until(&command, end);
    struct st_str name = st_take_last(&path, '/');
    if (st_str_equal(name, ST_STR("ssh")))
        return ST_SSH_OPENSSH;

    bool is_putty =
        st_text_is_one_of(st_take_until(&name, '.'), ST_GIT_ARGS("plink", "tortoiseplink"));
    return is_putty ? ST_SSH_OTHER : ST_SSH_UNKNOWN;
}

static enum st_ssh_program read_git_settings(const struct st_git *g, const struct st_git_call *call,
                                             struct st_ssh_settings *out)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    if (query(g, call, (struct st_git_call){.script = list_settings, .out = &text}) != ST_OK)
        return ST_SSH_OTHER;

    struct st_str listing = st_buf_str(&text);
    bool is_off = st_str_equal(last_value(listing, "strata.sshmultiplexing"), ST_STR("false"));
    if (is_off || last_value(listing, "sandbox").n > 0)
        out->may_multiplex = false;

    struct st_str command = variable_or_setting(listing, "GIT_SSH_COMMAND", "core.sshcommand");
    struct st_str program = last_value(listing, "GIT_SSH");
    if (command.n > 0)
        st_buf_add_str(&out->command, st_text_trim(command, "\n"));
    else
        st_buf_add_shell_word(&out->command, program.n > 0 ? program.p : "ssh");

    st_buf_add_line(&out->identity, st_buf_str(&out->command));
    st_buf_add_line(&out->identity, last_value(listing, "login"));
    return st_ssh_program_of(st_buf_str(&out->command),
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

/* `question` says where the output goes. */
static enum st_code ask_ssh(const struct st_git *g, const struct st_git_call *call,
                            const char *command, const struct st_git_ssh_host *host,
                            struct st_git_call question)
{
    question.script = "exec /bin/sh -c \"$1\"' \"$@\"' ssh -G -v -T ${3:+-p \"$3\"} -- \"$2\"";
    question.args = ST_GIT_ARGS(command, host->destination, host->port);
    return query(g, call, question);
}

static struct st_str option_value(struct st_str options, const char *name)
{
    for (struct st_str line; st_line_next(&options, &line);)
        if (st_take_text(&line, name) && st_take_text(&line, " "))
            return line;
    return ST_STR("");
}

/* Empty at the end of the options. */
static struct st_str next_key_option(struct st_str *options)
{
    for (struct st_str line; st_line_next(options, &line);)
        if (st_text_starts(line, "identit") || st_text_starts(line, "certificatefile ") ||
            st_text_starts(line, "pkcs11"))
            return line;
    return ST_STR("");
}

/* A key may come from the command, from another file of settings, from an alias, or from a rule for this
 * folder. So we compare with a plain `ssh` to the real host, in another folder. */
static bool has_usual_keys(const struct st_git *g, const struct st_git_call *call,
                           struct st_str options)
{
    struct st_git_ssh_host host;
    struct st_str user = option_value(options, "user"), name = option_value(options, "hostname");
    struct st_str port = option_value(options, "port");
    (void)snprintf(host.destination, sizeof host.destination, "%.*s@%.*s", (int)user.n, user.p,
                   (int)name.n, name.p);
    (void)snprintf(host.port, sizeof host.port, "%.*s", (int)port.n, port.p);

    ST_AUTO(st_buf_release) struct st_buf usual = st_buf_new();
    if (ask_ssh(g, call, "ssh", &host, (struct st_git_call){.dir = "/", .out = &usual}) != ST_OK)
        return false;

    for (struct st_str rest = st_buf_str(&usual); options.n > 0 || rest.n > 0;)
        if (!st_str_equal(next_key_option(&options), next_key_option(&rest)))
            return false;
    return true;
}

static void read_ssh_settings(const struct st_git *g, const struct st_git_call *call,
                              const struct st_git_ssh_host *host, struct st_ssh_settings *out)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new(), debug_log = st_buf_new();
    enum st_code code = ask_ssh(g, call, st_buf_text(&out->command), host,
                                (struct st_git_call){.out = &text, .err = &debug_log});
    if (code != ST_OK) {
        /* A slow OpenSSH may have any socket and any key. */
        if (code == ST_TIMEOUT && out->program == ST_SSH_OPENSSH)
            out->has_socket = out->avoids_socket = true;
        out->may_multiplex = false;
        return;
    }

    const char *dir = call->dir != NULL ? call->dir : g->cwd;
    struct st_str options = st_buf_str(&text);
    for (struct st_str rest = options, line; st_line_next(&rest, &line);) {
        st_buf_add_line(&out->identity, line);
        if (st_take_text(&line, "identityfile "))
            add_key_file(&out->identity, full_path(dir, line).text);
        else if (st_take_text(&line, "serveraliveinterval "))
            out->has_keepalive = !st_str_equal(line, ST_STR("0"));
    }

    if (option_value(options, "controlpath").n > 0) {
        out->has_socket = true;
        out->avoids_socket |= g->avoids_user_socket || !has_usual_keys(g, call, options);
    }
    if (is_forbidden_in_files(dir, st_buf_str(&debug_log)))
        out->may_multiplex = false;
}

/* The guide's command for a deploy key has these words. They keep the key off the user's connection, so ours
 * may still serve it. */
static bool keeps_key_apart(const char *command)
{
    return strstr(command, " -i ") != NULL && strstr(command, "ControlPath=none") != NULL;
}

void st_ssh_settings_read(const struct st_git *g, const struct st_git_call *call,
                          struct st_ssh_settings *out)
{
    *out = (struct st_ssh_settings){.command = st_buf_new(), .identity = st_buf_new()};
    ST_AUTO(st_buf_release) struct st_buf urls = st_buf_new();
    if (!call->network || g->uses_no_ssh || !find_urls(g, call, &urls))
        return;

    /* A pre-push hook would inherit our socket, and may work on other repositories. Git LFS writes no trace. */
    bool may_run_hook = st_git_call_is(call, "push") && g->manner == ST_GIT_AS_PERSON;
    out->may_multiplex =
        st_line_count(st_buf_str(&urls)) == 1 && !may_run_hook && !st_git_call_is(call, "lfs");

    for (char *rest = urls.p; rest != NULL;) {
        struct st_git_ssh_host host;
        if (!st_git_address_ssh_host(strsep(&rest, "\n"), &host))
            continue;
        if (out->command.n == 0)
            out->program = read_git_settings(g, call, out);
        if (out->program != ST_SSH_OTHER)
            read_ssh_settings(g, call, &host, out);
    }

    out->avoids_socket |= keeps_key_apart(st_buf_text(&out->command));
    bool is_openssh = out->program == ST_SSH_OPENSSH || out->has_socket;
    bool uses_socket = out->has_socket && !out->avoids_socket;
    if (!is_openssh || uses_socket || out->command.failed || out->identity.failed)
        out->may_multiplex = false;
}

enum st_code st_ssh_host_name(const struct st_git *g, const char *address, struct st_buf *out)
{
    ST_AUTO(st_ssh_settings_release)
    struct st_ssh_settings settings = {.command = st_buf_new(), .identity = st_buf_new()};
    const struct st_git_call call = {0};
    struct st_git_ssh_host host;
    if (!st_git_address_ssh_host(address, &host) ||
        read_git_settings(g, &call, &settings) == ST_SSH_OTHER)
        return ST_NOT_FOUND;

    ST_AUTO(st_buf_release) struct st_buf options = st_buf_new();
    enum st_code code = ask_ssh(g, &call, st_buf_text(&settings.command), &host,
                                (struct st_git_call){.out = &options});
    if (code == ST_OK)
        st_buf_add_str(out, option_value(st_buf_str(&options), "hostname"));
    return code;
}

void st_ssh_settings_release(struct st_ssh_settings *settings)
{
    st_buf_release(&settings->command);
    st_buf_release(&settings->identity);
}
