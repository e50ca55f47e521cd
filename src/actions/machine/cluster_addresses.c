/* cluster_addresses.c - see cluster_addresses.h. */
#include "actions/machine/cluster_addresses.h"

#include "engine/core/record.h"

#define ETCD_PORT     2379
#define HOST_SIZE_MAX 253
#define PIN_SIZE      44

bool cluster_host_valid(const char *host)
{
    const char *colon = strchr(host, ':');
    size_t n =
        strspn(host, colon != strrchr(host, ':')
                         ? "0123456789abcdefABCDEF:."
                         : "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_");
    return host[n] == '\0' && n <= HOST_SIZE_MAX && strspn(host, "0.:") < n;
}

/* HOST[:PORT], as {host, port}. `port` is the default, or 0. *rest must end with a NUL. */
static json_t *take_endpoint(struct st_str *rest, uint64_t port)
{
    bool bracket = st_take_text(rest, "[");
    struct st_str name = st_take_front(rest, strcspn(rest->p, bracket ? "]" : ":/"));
    json_auto_t *host = json_stringn(name.p, name.n);
    if (host == NULL || !cluster_host_valid(json_string_value(host)) ||
        (bracket && !st_take_text(rest, "]")) ||
        (st_take_text(rest, ":") && !st_take_decimal(rest, UINT16_MAX, &port)) || port == 0)
        return NULL;
    return json_pack("{s:O,s:i}", "host", host, "port", (int)port);
}

json_t *cluster_url_parse(const char *url)
{
    struct st_str rest = st_str_of(url);
    bool tls = st_take_text(&rest, "https://");
    json_auto_t *target =
        tls || st_take_text(&rest, "http://") ? take_endpoint(&rest, ETCD_PORT) : NULL;
    (void)st_take_text(&rest, "/");
    json_object_set_new(target, "tls", json_boolean(tls));
    return rest.n == 0 ? json_incref(target) : NULL;
}

json_t *cluster_invitation_parse(const char *text)
{
    char name[65], secret[33], pin[PIN_SIZE + 1];
    const char *start = strstr(text, INVITATION_SCHEME);
    int size = 0;
    if (start == NULL ||
        sscanf(start, INVITATION_SCHEME "%64[^:]:%32[0-9a-f]@%n", name, secret, &size) != 2 ||
        size == 0 || st_agent_check(st_str_of(name)) != ST_OK)
        return NULL;
    struct st_str rest = st_str_of(start + size);
    json_auto_t *invitation = take_endpoint(&rest, 0);
    if (sscanf(rest.p, "/%44[A-Za-z0-9+/=]", pin) != 1 || strlen(pin) != PIN_SIZE)
        return NULL;
    json_object_update_new(invitation,
                           json_pack("{s:s,s:s,s:s}", "name", name, "secret", secret, "pin", pin));
    return json_incref(invitation);
}
