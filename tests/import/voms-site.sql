-- An invented VO. Alice has the certificate `user` of tests/voms/pki. Rows marked "lost" are those that the report has to name.
INSERT INTO version VALUES (3, '6');
INSERT INTO ca (cid, subject_string) VALUES (1, '/C=IT/O=Test Grid/CN=Test Grid CA'), (2, '/C=IT/O=Test Grid/CN=New CA');
INSERT INTO usr (userid, name, surname, email_address, end_time, suspended, suspension_reason_code, orgdb_id) VALUES
    (1, 'Alice', 'Müller', 'alice@example.org', '2040-07-15 12:00:00', 0, NULL, 4711),
    (2, 'Bert', 'Other', 'mira@example.org', NULL, 0, NULL, NULL), (3, 'Locked', 'Out', 'locked@example.org', NULL, 1, 'SECURITY_INCIDENT', NULL),
    (4, 'Long', 'Gone', 'ended@example.org', '2025-01-01 00:00:00', 0, NULL, NULL), (5, 'Twin', 'Two', 'twin@example.org', NULL, 0, NULL, NULL);
UPDATE usr SET creation_time = '2020-05-05 10:00:00', institution = 'Lab';
INSERT INTO certificate (id, usr_id, ca_id, subject_string, suspended, suspended_reason, suspension_reason_code) VALUES
    (1, 1, 1, '/C=IT/O=Test Grid/CN=Alice Example', 0, NULL, NULL), (2, 1, 2, '/C=IT/O=Test Grid/CN=Alice Example', 0, NULL, NULL),
    (3, 2, 2, '/C=IT/O=Test Grid/CN=Bert', 0, NULL, NULL), (4, 3, 2, '/C=IT/O=Test Grid/CN=Locked', 1, 'incident', 'SECURITY_INCIDENT'),
    (5, 4, 2, '/C=IT/O=Test Grid/CN=Ended', 0, NULL, NULL),
    (6, 2, 2, '/C=IT/O=Test Grid/CN=Stolen', 1, 'stolen', 'OTHER'), -- lost
    (7, 2, 2, '/C=IT/O=Test Grid/CN=Twin', 0, NULL, NULL), (8, 5, 2, '/C=IT/O=Test Grid/CN=Twin', 0, NULL, NULL); -- both lost
INSERT INTO `groups` (gid, dn, parent, must) VALUES (1, '/test.vo', 1, 1), (2, '/test.vo/analysis', 1, 1), (3, '/test.vo/production', 1, 1);
INSERT INTO roles VALUES (1, 'VO-Admin'), (2, 'production'), (3, 'unused');
INSERT INTO m VALUES (1, 1, NULL, 1), (2, 2, NULL, 1), (3, 3, NULL, 1), (4, 1, 1, 1), (5, 3, 2, 1), (6, 1, NULL, 1),
    (7, 1, NULL, 2), (8, 1, NULL, 3), (9, 1, NULL, 4), (10, 1, NULL, 5);
INSERT INTO attributes VALUES (1, NULL, 'nickname', 1), (2, NULL, 'quota', 0);
INSERT INTO usr_attrs VALUES (1, 1, 'alice');
INSERT INTO group_attrs VALUES (2, 2, '10');
INSERT INTO aup VALUES (1, 'VO-AUP', NULL, 365);
INSERT INTO aup_version (id, aup_id, version, url, active) VALUES (1, 1, '1.0', 'https://example.org/old', 0), (2, 1, '2.0', 'https://example.org/aup', 1);
INSERT INTO aup_acc_record SELECT userid, 2, userid, NOW() - INTERVAL 1 DAY, 1 FROM usr;
INSERT INTO admins VALUES (1, '/O=VOMS/O=System/CN=Local Database Administrator', NULL, 1), (2, '/test.vo/Role=VO-Admin', NULL, 1),
    (3, '/C=IT/O=Test Grid/CN=voms.test.example', NULL, 1); -- lost: no member
INSERT INTO acl2 VALUES (1, 1, 0, NULL);
INSERT INTO acl2_permissions VALUES (1, 16383, 1), (1, 16383, 2), (1, 16383, 3);
INSERT INTO requester_info (id, certificateSubject, certificateIssuer, emailAddress, name, surname) VALUES
    (1, '/C=IT/O=Test Grid/CN=Bert', '/C=IT/O=Test Grid/CN=New CA', 'mira@example.org', 'Bert', 'Other'),
    (2, '/C=IT/O=Test Grid/CN=Nora', '/C=IT/O=Test Grid/CN=New CA', 'nora@example.org', 'Nora', 'New');
INSERT INTO req (request_id, status, requester_info_id, creationDate) VALUES (1, 'SUBMITTED', 1, NOW()), (2, 'CONFIRMED', 2, NOW()), (3, 'REJECTED', 2, NOW());
INSERT INTO group_membership_req VALUES ('/test.vo/analysis', 1);
INSERT INTO vo_membership_req VALUES ('c', 2), ('d', 3);
INSERT INTO audit_event VALUES (1, 'admin', NOW(), 'UserCreatedEvent');
