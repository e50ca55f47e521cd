/* plugin_scripts.h - the texts of the plugins in JavaScript. The build makes them from plugins/. */
#ifndef ST_CLIENTS_PLUGIN_SCRIPTS_H
#define ST_CLIENTS_PLUGIN_SCRIPTS_H

extern const char opencode_script[];
extern const char openclaw_script[], openclaw_manifest[];

#endif
