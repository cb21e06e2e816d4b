# Installs Woad on the hosts of the group `woad`. The first host creates the cluster and the others join it. The playbook is
# idempotent. It needs the package next to this file, and server.pem and server.key in a directory for each host.
#
#   ansible-playbook -i inventory ansible.yml -e package=woad_0.4.0-1_amd64.deb -e service=iam.example.org
#
# Secrets are passed on standard input and never appear in the output, even with -v.
- hosts: woad
  become: true
  serial: 1
  tasks:
    - name: Copy the package
      ansible.builtin.copy: {src: "{{ package }}", dest: /root/woad.deb, mode: "0644"}

    - name: Install the package without starting or restarting the service
      ansible.builtin.command: apt-get install -y --no-install-recommends /root/woad.deb
      register: installed
      changed_when: "'0 upgraded, 0 newly installed' not in installed.stdout"

    - name: Copy the certificate and its key
      ansible.builtin.copy:
        src: "{{ inventory_hostname }}/{{ item.name }}"
        dest: /etc/woad/tls/{{ item.name }}
        group: woad
        mode: "{{ item.mode }}"
      loop: [{name: server.pem, mode: "0644"}, {name: server.key, mode: "0640"}]
      no_log: true

    - name: Create the cluster
      ansible.builtin.command:
        cmd: >-
          woadctl setup --first --name {{ service }}
          --certificate /etc/woad/tls/server.pem --key /etc/woad/tls/server.key --output json
        creates: /var/lib/woad/sentinel
      when: inventory_hostname == groups.woad[0]
      register: made
      # The output contains the link with which the administrator sets a password.
      no_log: true

    - name: Save the output for the first administrator
      ansible.builtin.copy: {content: "{{ made.stdout }}", dest: /root/woad-setup.json, mode: "0600"}
      when: made is changed
      no_log: true

    - name: Check whether this host is already a node
      ansible.builtin.stat: {path: /var/lib/woad/sentinel}
      register: node

    - name: Create a join token
      ansible.builtin.command: woadctl token create join --ttl 10m
      delegate_to: "{{ groups.woad[0] }}"
      when: not node.stat.exists
      register: token
      no_log: true

    - name: Join the cluster
      ansible.builtin.command:
        cmd: >-
          woadctl setup --join-token-file -
          --certificate /etc/woad/tls/server.pem --key /etc/woad/tls/server.key
        stdin: "{{ token.stdout }}"
      when: not node.stat.exists
      no_log: true
