# The program is one file, so it has the text of the scripts. scripts/install-docs.sh installs copies for people.
configure_file(input: ['github.sh', 'gitea.sh'], output: 'script_texts.h', capture: true,
  command: [embed_scripts, '@INPUT@'])
