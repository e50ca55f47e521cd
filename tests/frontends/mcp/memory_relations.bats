#!/usr/bin/env bats
# memory_relations.bats - the memory server and a relation to an entity that does not exist.
load ../../support/helpers
load ../../support/mcp

setup() {
    program_alone
    unset MEMORY_FILE_PATH
    in_workspace
    tool create_entities '{"entities":[{"name":"ann","entityType":"person","observations":[]},{"name":"garden","entityType":"","observations":[]}]}' --memory
}

relation() {
    printf '{"from":"%s","to":"%s","relationType":"owns"}' "$1" "$2"
}

@test "an unknown end refuses the whole call, and is named" {
    tool create_relations "{\"relations\":[$(relation ann garden),$(relation ann gardn)]}" --memory
    json '.isError and .content[0].text == "Entity with name gardn not found"'
    tool create_relations "{\"relations\":[$(relation anne gardn)]}" --memory
    json '.isError and .content[0].text == "Entity with name anne not found"'
    tool read_graph '{}' --memory
    json '.structuredContent.relations == []'

    tool create_relations "{\"relations\":[$(relation ann garden)]}" --memory
    json '.structuredContent.relations | length == 1'
}

@test "such a relation from a file stays, and can be deleted" {
    relation ann ghost | strata import - --format memory
    tool read_graph '{}' --memory
    json '.structuredContent.relations[0].to == "ghost"'
    tool delete_relations "{\"relations\":[$(relation ann ghost)]}" --memory
    tool read_graph '{}' --memory
    json '.structuredContent.relations == []'
}
