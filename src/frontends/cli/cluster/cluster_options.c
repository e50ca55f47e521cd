/* cluster_options.c - the options that become a machine's config. */
#include "frontends/cli/cluster/cli_cluster.h"

#include "actions/machine/cluster_addresses.h"
#include "base/os/listener.h"

#include <inttypes.h>
#include <stdlib.h>

const struct cli_option opt_machine_name = {"--name", 0, "NAME",
                                            "the name of this machine in the cluster", 0};
const struct cli_option opt_address = {
    "--address", 0, "HOST", "where the others reach this machine; default: its current IP address",
    0};
const struct cli_option opt_find = {
    "--find", 0, "HOST", "after addresses have changed: the new one of another machine", 0};
const struct cli_option opt_cluster_port = {
    "--port", 0, "N", "use this port and the next two; default: as before, or free ones from 7421",
    0};
const struct cli_option opt_quota = {
    "--quota", 0, "MB", "the room for the ledger in this machine's etcd (default: 4000)", 0};
const struct cli_option opt_unit = {
    "--unit", 0, NULL, "write and enable a systemd or launchd unit, without asking", 0};
const struct cli_option opt_guest = {"--guest", 0, NULL,
                                     "never run etcd here; for a machine that often sleeps", 0};
const struct cli_option opt_etcd_url = {"--url", 0, "URL[,URL]", "use the etcd that runs there", 0};
const struct cli_option opt_etcd_authority = {"--cacert", 0, "FILE",
                                              "with --url: the authority of etcd's certificate", 0};
const struct cli_option opt_etcd_certificate = {"--cert", 0, "FILE",
                                                "with --url: a client certificate", 0};
const struct cli_option opt_etcd_key = {"--key", 0, "FILE", "with --url: its key", 0};
const struct cli_option opt_etcd_login = {"--login", 0, "USER:PASSWORD",
                                          "with --url: a user of etcd; accepts `-` and @FILE", 0};

#define FIRST_PORT 7421
#define LAST_PORT  7720
/* etcd holds its file in memory, and advises against more than a tenth of this. */
#define QUOTA_MB_MAX 80000
/* A bundle of all public authorities has half of this. Bytes. */
#define PEM_SIZE_MAX ((size_t)512 * 1024)

void cli_check_machine_name(struct cli *c, const char *name)
{
    if (!cluster_name_valid(name))
        cli_refuse(c, STRATA_INVALID, "use up to 64 letters, digits, dots, underscores and dashes",
                   "`%s` is not a valid machine name", say_shown(name).text);
}

static json_t *read_url(struct cli *c, const char *url)
{
    json_t *target = cluster_url_parse(url + strspn(url, " "));
    if (target == NULL)
        cli_usage(c, "--url: `%s` is not like https://HOST:2379", say_shown(url).text);
    return target;
}

static const char *read_pem(struct cli *c, const struct cli_option *option)
{
    if (!cli_given(c, option))
        return "";
    struct st_str text =
        cli_text(c, option->name, cli_format(c, "@%s", cli_value(c, option)), PEM_SIZE_MAX);
    if (text.p == NULL || strstr(text.p, "-----BEGIN ") == NULL)
        cli_usage(c, "%s needs a PEM file", option->name);
    return text.p;
}

static json_t *read_existing(struct cli *c)
{
    json_t *targets = json_array();
    for (char *rest = cli_format(c, "%s", cli_value(c, &opt_etcd_url)); rest != NULL;)
        json_array_append_new(targets, read_url(c, strsep(&rest, ",")));
    const char *login = cli_text_option(c, &opt_etcd_login).p;
    if (login != NULL && strchr(login, ':') == NULL)
        cli_usage(c, "--login needs USER:PASSWORD");
    if (cli_given(c, &opt_etcd_certificate) != cli_given(c, &opt_etcd_key))
        cli_usage(c, "give both --cert and --key");
    return json_pack("{s:o,s:s,s:s,s:s,s:s*}", "targets", targets, "authority",
                     read_pem(c, &opt_etcd_authority), "certificate",
                     read_pem(c, &opt_etcd_certificate), "key", read_pem(c, &opt_etcd_key), "login",
                     login);
}

static json_t *read_count(struct cli *c, const struct cli_option *option, uint64_t max)
{
    uint64_t count = cli_number(c, option->name, cli_value(c, option), max);
    if (cli_given(c, option) && count == 0)
        cli_usage(c, "%s cannot be 0", option->name);
    return count != 0 ? json_integer((json_int_t)count) : NULL;
}

json_t *cli_cluster_settings(struct cli *c)
{
    const char *name = cli_value(c, &opt_machine_name), *address = cli_value(c, &opt_address);
    if (name != NULL)
        cli_check_machine_name(c, name);
    if (address != NULL && !cluster_host_valid(address))
        cli_usage(c, "--address is a host name or an IP address of this machine, without a port");
    const char *find = cli_value(c, &opt_find);
    if (find != NULL && !cluster_host_valid(find))
        cli_usage(c, "--find is a host name or an IP address of another machine, without a port");
    json_t *existing = cli_given(c, &opt_etcd_url) ? read_existing(c) : NULL;
    if (existing == NULL && (cli_given(c, &opt_etcd_url) || cli_given(c, &opt_etcd_authority) ||
                             cli_given(c, &opt_etcd_certificate) || cli_given(c, &opt_etcd_key) ||
                             cli_given(c, &opt_etcd_login)))
        cli_usage(c, "--cacert, --cert, --key and --login need --url, and UTF-8 text");
    return json_pack("{s:s*,s:s*,s:s*,s:o*,s:o*,s:o*,s:o*}", "name", name, "address", address,
                     "find", find, "port",
                     read_count(c, &opt_cluster_port, UINT16_MAX - PORT_OF_MEMBERS), "quota_mb",
                     read_count(c, &opt_quota, QUOTA_MB_MAX), "guest",
                     cli_given(c, &opt_guest) ? json_true() : NULL, "existing", existing);
}

static bool ports_are_free(uint64_t first)
{
    for (unsigned i = 0; i < PORTS_PER_MACHINE; i++) {
        int fd = st_listen_loopback(&(uint16_t){(uint16_t)(first + i)});
        if (fd < 0)
            return false;
        st_fd_close(&fd);
    }
    return true;
}

void cli_recall_port(struct cli *c, json_t *config)
{
    const char *state_dir = strata_state_dir(c->s);
    uint64_t port = former_cluster_port(state_dir);
    if (port == 0 || cluster_number(config, "port") != 0)
        return;

    /* The last cluster's service may still run. It frees the ports before the next one starts. */
    if (cli_service_holds_lock(state_dir) || ports_are_free(port))
        json_object_set_new(config, "port", json_integer((json_int_t)port));
    else
        cli_warn(c,
                 "this machine had the ports %" PRIu64 " to %" PRIu64
                 ", but another program uses one now; it takes others, so check your firewall",
                 port, port + PORT_OF_MEMBERS);
}

void cli_choose_port(json_t *config, const struct machine *old)
{
    if (cluster_number(config, "port") != 0)
        return;
    uint64_t port = cluster_number(old->config, "port");
    if (port == 0)
        for (port = FIRST_PORT; port < LAST_PORT && !ports_are_free(port);)
            port += PORTS_PER_MACHINE;
    json_object_set_new(config, "port", json_integer((json_int_t)port));
}
