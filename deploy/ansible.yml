# Installs Woad on the hosts of the group `woad`, the first of which makes the cluster that the others join. Run again, it
# changes nothing. Beside this file it needs the package and, in a folder for each host, server.pem and server.key.
#
#   ansible-playbook -i inventory ansible.yml -e package=woad_0.4.0-1_amd64.deb -e service=iam.example.org
#
# Secrets go by standard input and stay out of the output, also with -v.
- hosts: woad
  become: true
  serial: 1
  tasks:
    - name: Copy the package
      ansible.builtin.copy: {src: "{{ package }}", dest: /root/woad.deb, mode: "0644"}

    - name: Install it, which starts and restarts nothing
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

    - name: Make the cluster
      ansible.builtin.command:
        cmd: >-
          woadctl setup --first --name {{ service }}
          --certificate /etc/woad/tls/server.pem --key /etc/woad/tls/server.key --output json
        creates: /var/lib/woad/sentinel
      when: inventory_hostname == groups.woad[0]
      register: made
      # The answer has the link by which the administrator sets a password.
      no_log: true

    - name: Keep the answer, for whoever is to be the administrator
      ansible.builtin.copy: {content: "{{ made.stdout }}", dest: /root/woad-setup.json, mode: "0600"}
      when: made is changed
      no_log: true

    - name: Look whether this host is a node already
      ansible.builtin.stat: {path: /var/lib/woad/sentinel}
      register: node

    - name: Make a join token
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
