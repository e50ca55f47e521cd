/* git_address.c - see git_address.h. */
#include "base/git/git_address.h"

#include "base/git/git_url.h"
#include "base/util/text_scan.h"

#include <stdio.h>
#include <strings.h>

enum transport { BY_HELPER, BY_PATH, BY_SSH, BY_HTTP, BY_DAEMON };

struct url_parts {
    enum transport transport;
    struct st_str user, host, path;
    struct st_str port; /* empty if it is the default */
};

static const struct scheme {
    const char *prefix, *default_port;
    enum transport transport;
} schemes[] = {
    {"file://", "", BY_PATH},      {"ssh://", "22", BY_SSH},   {"git+ssh://", "22", BY_SSH},
    {"ssh+git://", "22", BY_SSH},  {"http://", "80", BY_HTTP}, {"https://", "443", BY_HTTP},
    {"git://", "9418", BY_DAEMON},
};

/* An IPv6 address is in brackets, and has colons of its own. */
static void take_host(struct st_str *text, struct url_parts *out)
{
    size_t login_size = strcspn(text->p, "@:/");
    if (login_size < text->n && text->p[login_size] == '@')
        out->user = st_take_until(text, '@');

    bool has_brackets = st_take_text(text, "[");
    out->host = (struct st_str){text->p, strcspn(text->p, has_brackets ? "]" : ":/")};
    *text = st_text_from(*text, out->host.n);
    (void)st_take_text(text, "]");
}

static struct url_parts parts_after_scheme(struct st_str rest, const struct scheme *scheme)
{
    struct url_parts parts = {.transport = scheme->transport};
    take_host(&rest, &parts);
    if (st_take_text(&rest, ":"))
        parts.port = st_take_until(&rest, '/');
    if (st_str_equal(parts.port, st_str_of(scheme->default_port)))
        parts.port = ST_STR("");
    parts.path = rest;
    return parts;
}

static struct url_parts parts_of(const char *url)
{
    struct st_str rest = st_str_of(url);
    for (size_t i = 0; i < sizeof schemes / sizeof *schemes; i++)
        if (st_take_text(&rest, schemes[i].prefix))
            return parts_after_scheme(rest, &schemes[i]);

    const char *separator = url + strcspn(url, ":/[");
    if (strncmp(separator, "::", 2) == 0 || strncmp(separator, "://", 3) == 0)
        return (struct url_parts){.transport = BY_HELPER};
    if (url[strcspn(url, ":/")] != ':')
        return (struct url_parts){.transport = BY_PATH, .path = rest};

    struct url_parts parts = {.transport = BY_SSH};
    take_host(&rest, &parts);
    (void)st_take_text(&rest, ":");
    parts.path = rest;
    return parts;
}

bool st_git_address_is_native(const char *address)
{
    return parts_of(address).transport != BY_HELPER;
}

bool st_git_address_is_path(const char *address)
{
    return parts_of(address).transport == BY_PATH;
}

bool st_git_address_is_ssh(const char *address)
{
    return parts_of(address).transport == BY_SSH;
}

bool st_git_address_ssh_host(const char *address, struct st_git_ssh_host *out)
{
    struct url_parts parts = parts_of(address);
    if (parts.transport != BY_SSH)
        return false;

    struct st_str user = parts.user.n > 0 ? parts.user : ST_STR("");
    struct st_str port = parts.port.n > 0 ? parts.port : ST_STR("");
    (void)snprintf(out->destination, sizeof out->destination, "%.*s%s%.*s", (int)user.n, user.p,
                   user.n > 0 ? "@" : "", (int)parts.host.n, parts.host.p);
    (void)snprintf(out->port, sizeof out->port, "%.*s", (int)port.n, port.p);
    return true;
}

static struct st_str repository_name(struct st_str path)
{
    const size_t suffix_size = strlen(".git");
    path = st_text_trim(path, "/");
    if (path.n > suffix_size && st_text_starts(st_text_from(path, path.n - suffix_size), ".git"))
        path.n -= suffix_size;
    return path;
}

bool st_git_address_alike(const char *a, const char *b)
{
    struct url_parts one = parts_of(a), other = parts_of(b);
    if (one.host.n == 0 || one.host.n != other.host.n)
        return strcmp(a, b) == 0;

    /* With one transport, another port is another server, and another user has another home directory. */
    bool is_other_service =
        one.transport == other.transport &&
        !(st_str_equal(one.port, other.port) && st_str_equal(one.user, other.user));
    return !is_other_service && strncasecmp(one.host.p, other.host.p, one.host.n) == 0 &&
           st_str_equal(repository_name(one.path), repository_name(other.path));
}

struct st_pathname st_git_address_place(const char *address)
{
    char url[ST_PATH_SIZE];
    const char *separator = address + strcspn(address, ":/[");
    bool names_helper = strncmp(separator, "::", 2) == 0;
    (void)st_git_url_without_login(names_helper ? separator + 2 : address, url, sizeof url);

    struct url_parts parts = parts_of(url);
    if (parts.transport == BY_HELPER)
        parts.path = st_str_of(url);
    if (parts.transport == BY_HTTP) /* a query may have an access token */
        parts.path = st_take_until(&parts.path, '?');

    /* The user may be an e-mail address. */
    struct st_str host = parts.host.n > 0 ? st_take_last(&parts.host, '@') : ST_STR("");
    struct st_str path = st_text_trim(repository_name(parts.path), "/");
    struct st_pathname place;
    snprintf(place.text, sizeof place.text, "%.*s/%.*s", (int)host.n, host.p, (int)path.n, path.p);
    return place;
}

bool st_git_address_equal(const char *a, const char *b)
{
    return strcmp(a, b) == 0 || (a[0] == '/' && b[0] == '/' && st_is_same_file(a, b));
}

void st_git_url_address(const struct st_git *g, const char *url, char out[ST_PATH_SIZE])
{
    struct url_parts parts = parts_of(url);
    if (parts.transport != BY_PATH) {
        (void)st_git_url_without_login(url, out, ST_PATH_SIZE);
        return;
    }

    bool is_relative = parts.path.p[0] != '/' && parts.path.p[0] != '~';
    if (!is_relative || !st_real_path(st_path_in(g->cwd, "%s", parts.path.p).text, out))
        (void)snprintf(out, ST_PATH_SIZE, "%s", parts.path.p);
}

enum st_code st_git_remote_address(struct st_git *g, const char *remote,
                                   enum st_git_direction direction, char out[ST_PATH_SIZE])
{
    char url[ST_PATH_SIZE];
    const char *which = direction == ST_GIT_FOR_PUSH ? "--push" : "--no-push";
    enum st_code code =
        st_git_line(g, ST_GIT_ARGS("remote", "get-url", which, "--", remote), url, sizeof url);
    if (code == ST_OK)
        st_git_url_address(g, url, out);
    return code;
}
