/*
 * git_public.c - see git_public.h.
 *
 * A login can come from the URL, a helper, a header, a cookie, a certificate or ~/.netrc. So the probe runs in
 * another home, without the user's settings, except for those that it needs to reach the host.
 */
#include "base/git/git_public.h"

#include "base/git/git_address.h"
#include "base/git/git_url.h"
#include "base/util/text_scan.h"

#include <stdio.h>
#include <strings.h>

/* A firewall may drop HTTPS where SSH works, and the user waits meanwhile. */
#define PROBE_MS 4000

/* These offer each repository over HTTPS too, under the same path. NULL: it is another host. */
static const char *public_host_of(const char *address)
{
    static const char *const hosts[][2] = {{"github.com", "ssh.github.com"},
                                           {"gitlab.com", "altssh.gitlab.com"},
                                           {"bitbucket.org", "altssh.bitbucket.org"},
                                           {"codeberg.org", "codeberg.org"}};
    struct st_pathname host = st_git_address_place(address);
    host.text[strcspn(host.text, "/")] = '\0';
    const char *name = host.text + (strncasecmp(host.text, "www.", 4) == 0 ? 4 : 0);
    for (size_t i = 0; i < sizeof hosts / sizeof *hosts; i++)
        if (strcasecmp(name, hosts[i][0]) == 0 || strcasecmp(name, hosts[i][1]) == 0)
            return hosts[i][0];
    return NULL;
}

bool st_git_address_is_on_public_host(const char *address)
{
    return public_host_of(address) != NULL;
}

static bool can_be_anonymous(const char *address)
{
    struct st_str url = st_str_of(address);
    return st_text_starts(url, "http://") || st_text_starts(url, "https://") ||
           st_text_starts(url, "git://");
}

/* False: we know of no URL for a stranger. */
static bool find_anonymous_url(struct st_git *g, const char *address, char url[ST_PATH_SIZE])
{
    const char *host = public_host_of(address);
    (void)st_git_url_without_login(address, url, ST_PATH_SIZE);
    if (host == NULL || !st_git_address_is_ssh(address))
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

bool st_git_remote_is_public(struct st_git *g, const char *address, const char *temp)
{
    char url[ST_PATH_SIZE], home[sizeof "HOME=" + ST_PATH_SIZE];
    if (!find_anonymous_url(g, address, url) ||
        !copy_network_settings(g, url, st_path_in(temp, ".gitconfig").text))
        return false;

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
    return st_git_must(&stranger, &call) == ST_OK;
}
