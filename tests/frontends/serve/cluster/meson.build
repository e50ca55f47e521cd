test('explore-members', executable('explore_members', 'explore_members.c', '../../../../src/frontends/serve/cluster/member_choice.c',
    include_directories: inc), timeout: 300)
