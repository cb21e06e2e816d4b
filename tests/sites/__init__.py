"""Runs real applications against a Woad node, with the code blocks of docs/integrate/applications (scripts/sites.sh).

Each test_*.py has its own node and covers one guide: a member gets in, outsiders do not, and a suspended user loses
access in the time that the guide states. A test adds only what any installation of its application has, such as a
database and listeners, which must be on loopback. Logs remain in the directory that a failed test prints.
"""
