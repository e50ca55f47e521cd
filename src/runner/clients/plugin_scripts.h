/* plugin_scripts.h - the plugins in JavaScript, which are too long for their clients' files. */
#ifndef ST_CLIENTS_PLUGIN_SCRIPTS_H
#define ST_CLIENTS_PLUGIN_SCRIPTS_H

extern const char opencode_script[];
extern const char openclaw_script[], openclaw_manifest[];

#endif
