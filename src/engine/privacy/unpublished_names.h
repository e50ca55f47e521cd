/* unpublished_names.h - names that the verdict keeps local, and that Git is to ignore too. Spaces separate the patterns. */
#ifndef ST_UNPUBLISHED_NAMES_H
#define ST_UNPUBLISHED_NAMES_H

#define ST_DEPENDENCY_FOLDERS                                                                      \
    "node_modules bower_components jspm_packages vendor site-packages dist-packages venv .venv "   \
    "__pycache__ __pypackages__ *.egg-info *.dist-info"
#define ST_CREDENTIAL_FOLDERS "credentials secrets"
/* Names without their extension. */
#define ST_CREDENTIAL_STEMS                                                                        \
    "*credential *credentials credentials* *creds *secret *secrets secrets* client_secret* "       \
    "client-secret* *token *password *passwords *apikey *apikeys key keys *-key *_key *-keys "     \
    "*_keys auth *-auth *_auth auth-profiles *oauth oauth* *cookies *service-account "             \
    "*service_account service-account* service_account* serviceaccount* kubeconfig*"
#define ST_LOGIN_FOLDERS ".ssh .gnupg .aws .kube"
/* These belong to one machine or person, and often have a login. */
#define ST_CLIENT_SETTINGS                                                                         \
    "openclaw.json clawdbot.json moltbot.json claude_desktop_config.json mcp.json *.mcp.json "     \
    "mcp_*.json mcp-config.json mcp-servers.json mcporter.json settings.local.json "               \
    "exec-approvals.json .claude.json*"

#endif
