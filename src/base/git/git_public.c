/*
 * git_public.c - see git_public.h.
 *
 * A login can come from the URL, a helper, a header, a cookie, a certificate or ~/.netrc. So the probe runs in
 * another home, without the user's settings, except for those that it needs to reach the host.
 */
#include "base/git/git_public.h"

#include "base/git/git_address.h"
#include "base/git/git_ssh_settings.h"
#include "base/git/git_url.h"
#include "base/util/text_scan.h"

#include <stdio.h>
#include <strings.h>
#include <sys/param.h>

/* A firewall may drop HTTPS where SSH works, and the user waits meanwhile. */
#define PROBE_MS 4000

/* These offer each repository over HTTPS too, under the same path. NULL: it is another host. */
static const char *public_host_of(const char *host)
{
    static const char *const hosts[][2] = {{"github.com", "ssh.github.com"},
                                           {"gitlab.com", "altssh.gitlab.com"},
                                           {"bitbucket.org", "altssh.bitbucket.org"},
                                           {"codeberg.org", "codeberg.org"}};
    const char *name = host + (strncasecmp(host, "www.", 4) == 0 ? 4 : 0);
    for (size_t i = 0; i < sizeof hosts / sizeof *hosts; i++)
        if (strcasecmp(name, hosts[i][0]) == 0 || strcasecmp(name, hosts[i][1]) == 0)
            return hosts[i][0];
    return NULL;
}

static bool can_be_anonymous(const char *address)
{
    struct st_str url = st_str_of(address);
    return st_text_starts(url, "http://") || st_text_starts(url, "https://") ||
           st_text_starts(url, "git://");
}

bool st_git_address_may_be_public(const char *address)
{
    return can_be_anonymous(address) || st_git_address_is_ssh(address);
}

/* The name may be an alias in SSH's settings, as it usually is with several deploy keys. */
static const char *public_host_behind(struct st_git *g, const char *address, bool *is_slow)
{
    struct st_pathname written = st_git_address_place(address);
    written.text[strcspn(written.text, "/")] = '\0';
    if (public_host_of(written.text) != NULL)
        return public_host_of(written.text);

    ST_AUTO(st_buf_release) struct st_buf real = st_buf_new();
    *is_slow = st_ssh_host_name(g, address, &real) == ST_TIMEOUT;
    return public_host_of(st_buf_text(&real));
}

/* False: we know of no URL for a stranger. */
static bool find_anonymous_url(struct st_git *g, const char *address, char url[ST_PATH_SIZE],
                               bool *is_slow)
{
    const char *host =
        st_git_address_is_ssh(address) ? public_host_behind(g, address, is_slow) : NULL;
    (void)st_git_url_without_login(address, url, ST_PATH_SIZE);
    if (host == NULL)
        return can_be_anonymous(url);

    struct st_pathname place = st_git_address_place(address);
    char rewritten[ST_PATH_SIZE];
    (void)snprintf(url, ST_PATH_SIZE, "https://%s%s.git", host, strchr(place.text, '/'));
    if (st_git_line(g, ST_GIT_ARGS("ls-remote", "--get-url", "--", url), rewritten,
                    sizeof rewritten) != ST_OK)
        return false;

    /* Many users have Git rewrite HTTPS to SSH, which would log in. */
    if (!st_git_address_is_ssh(rewritten))
        (void)st_git_url_without_login(rewritten, url, ST_PATH_SIZE);
    return can_be_anonymous(url);
}

/* A proxy's URL may have a password, so no setting goes on a command line. */
static bool copy_network_settings(struct st_git *g, const char *url, const char *file)
{
    static const char *const wanted[] = {
        "proxy",     "proxyauthmethod", "proxysslcainfo", "sslcainfo", "sslcapath",
        "sslverify", "sslbackend",      "curloptresolve", "version",   NULL};
    ST_AUTO(st_buf_release) struct st_buf settings = st_buf_new(), text = st_buf_new();
    (void)st_git_ask(g, &settings, "config", "-z", "--type=path", "--get-urlmatch", "http", url);

    for (struct st_str rest = st_buf_str(&settings); rest.n > 0;) {
        struct st_str value = st_take_until(&rest, '\0');
        struct st_str key = st_take_until(&value, '\n');
        if (!st_take_text(&key, "http.") || !st_text_is_one_of(key, wanted))
            continue;

        st_buf_printf(&text, "[http]\n%.*s = \"", (int)key.n, key.p);
        for (size_t i = 0; i < value.n; i++)
            st_buf_printf(&text, "%s%c", strchr("\"\\", value.p[i]) != NULL ? "\\" : "",
                          value.p[i]);
        st_buf_add_text(&text, "\"\n");
    }
    return st_git_answered(g) == ST_OK && !text.failed &&
           st_file_write(file, ST_FILE_OVERWRITE, st_buf_str(&text));
}

static enum st_git_readers probe(struct st_git *g, const char *address, const char *temp)
{
    char url[ST_PATH_SIZE], home[sizeof "HOME=" + ST_PATH_SIZE];
    bool is_slow = false;
    if (address[0] == '\0' || st_git_address_is_path(address))
        return ST_GIT_NOT_PUBLIC;
    if (!find_anonymous_url(g, address, url, &is_slow))
        return is_slow ? ST_GIT_READERS_UNKNOWN : ST_GIT_READERS_UNTESTED;
    if (!copy_network_settings(g, url, st_path_in(temp, ".gitconfig").text))
        return ST_GIT_READERS_UNKNOWN;

    (void)snprintf(home, sizeof home, "HOME=%s", temp);
    const char *const environment[] = {home,
                                       "XDG_CONFIG_HOME",
                                       "GIT_CONFIG*",
                                       "GIT_CONFIG_NOSYSTEM=1",
                                       "GIT_DIR=/dev/null",
                                       "GIT_ASKPASS",
                                       "SSH_ASKPASS",
                                       "GIT_SSL_CERT*",
                                       "GIT_SSL_KEY*",
                                       "NETRC",
                                       "KRB5CCNAME=/dev/null",
                                       NULL};
    struct st_git stranger;
    st_git_init_at(&stranger, ST_GIT_FOR_RECORDS, temp, g->fault);
    stranger.uses_no_ssh = true;
    st_git_limit(&stranger, PROBE_MS);

    struct st_git_call call = {ST_GIT_ARGS("ls-remote", "--heads", "--", url), environment,
                               .network = true};
    if (st_git_must(&stranger, &call) == ST_OK)
        return ST_GIT_PUBLIC;
    return st_git_is_refusal(stranger.answer) ? ST_GIT_NOT_PUBLIC : ST_GIT_READERS_UNKNOWN;
}

/* Fetches read the same records, and may use another URL than pushes. */
enum st_git_readers st_git_remote_readers(struct st_git *g, const char *remote, const char *temp,
                                          char address[ST_PATH_SIZE])
{
    ST_AUTO(st_buf_release) struct st_buf urls = st_buf_new(), for_fetch = st_buf_new();
    if (!st_git_read(g, &for_fetch, "ls-remote", "--get-url", "--", remote))
        return ST_GIT_READERS_UNKNOWN;

    (void)st_git_read(g, &urls, "remote", "get-url", "--push", "--all", "--", remote);
    if (!st_str_equal(st_buf_str(&urls), st_buf_str(&for_fetch)))
        st_buf_add_str(&urls, st_buf_str(&for_fetch));

    enum st_git_readers widest = urls.failed ? ST_GIT_READERS_UNKNOWN : ST_GIT_NOT_PUBLIC;
    for (char *rest = urls.p; rest != NULL && widest != ST_GIT_PUBLIC;) {
        (void)st_git_url_without_login(strsep(&rest, "\n"), address, ST_PATH_SIZE);
        enum st_git_readers readers = probe(g, address, temp);
        widest = MAX(widest, readers);
    }
    return widest;
}
