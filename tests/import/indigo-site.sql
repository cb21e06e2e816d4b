-- An invented site, for a server in Rome. Rows marked "lost" are those that the report has to name as not carried.
SET @usual = '$2a$04$WWcTDn6UXp3MSfWT4HV9NOReh7QH9plEtzeJOA4D6t6N.IGlpMSa.'; -- gentle winter 47 harbour
SET @first = '$2a$04$jwpRjQsXt1m1B2MyHc2llO76eRNow/4SGYuh7hJi2Dy2.9zq0.flq'; -- password
SET @then = '2024-03-01 11:57:22', @soon = NOW() + INTERVAL 20 DAY, @ca = 'CN=Test Grid CA,O=Test Grid,C=IT';
SET @unsigned = 'eyJhbGciOiJub25lIn0.';

INSERT INTO schema_version (version, script, installed_on, success) VALUES
    ('3', 'V3__basic_configuration.sql', @then, 1), ('121', 'V121__longer_values.sql', NOW(), 1);

-- Users. An account's UUID ends with its number.
INSERT INTO iam_account (ID, USERNAME, active, end_time) VALUES
    (1, 'admin', 1, NULL), (2, 'mira', 1, '2040-01-15 12:00:00'), (3, 'bert', 1, '2040-07-15 12:00:00'), (4, 'locked', 0, NULL),
    (5, 'ended', 1, '2025-01-01 00:00:00'), (6, 'tove', 1, NULL), (7, 'applicant', 0, NULL), (8, 'unconfirmed', 0, NULL),
    (9, 'odd', 1, NULL), (12, 'twin1', 1, NULL), (13, 'twin2', 1, NULL);
UPDATE iam_account SET UUID = CONCAT('aaaaaaaa-0000-4000-8000-', LPAD(ID, 12, '0')), user_info_id = ID + 100, CREATIONTIME = @then,
    LASTUPDATETIME = @then, PASSWORD = @usual, service_account = 0;
UPDATE iam_account SET UUID = '73f16d93-2441-4a50-88ff-85360d78c6b5', PASSWORD = @first WHERE ID = 1;
UPDATE iam_account SET CREATIONTIME = NOW() - INTERVAL 1 DAY WHERE ID = 3;
UPDATE iam_account SET UUID = 'no-uuid' WHERE ID = 9; -- lost
INSERT INTO iam_user_info (ID, GIVENNAME, FAMILYNAME, EMAIL, EMAILVERIFIED)
    SELECT user_info_id, 'Test', USERNAME, CONCAT(USERNAME, '@example.org'), 1 FROM iam_account;
UPDATE iam_user_info SET GIVENNAME = 'Míra ', FAMILYNAME = 'D''Ångström; (jr)', affiliation = 'Lab', ADDRESS_ID = 1 WHERE ID = 102;
UPDATE iam_user_info SET EMAIL = CONCAT(ID - 100, '_mira@example.org') WHERE ID IN (112, 113);
INSERT INTO iam_address (ID, LOCALITY, COUNTRY) VALUES (1, 'Forlì', 'IT');
INSERT INTO iam_account_attrs VALUES ('nickname', 'mira\\m', 2);
INSERT INTO iam_account_labels VALUES ('cern_person_id', 'hr.cern', '4711', 2), ('reviewed', NULL, NULL, 2);
INSERT INTO iam_x509_cert (ID, ACCOUNT_ID, LABEL, is_primary, subject_dn, issuer_dn, proxy_id) VALUES
    (1, 2, 'grid', 1, 'CN=Alice Example,O=Test Grid,C=IT', @ca, 1),
    (2, 12, 'a', 1, 'CN=Twin,O=Test Grid,C=IT', @ca, NULL), (3, 13, 'b', 1, 'CN=Twin,O=Test Grid,C=IT', @ca, NULL); -- both lost
INSERT INTO iam_x509_proxy VALUES (1, 'a chain with its key', @soon);
INSERT INTO iam_ssh_key (ID, ACCOUNT_ID, LABEL, is_primary, val) VALUES
    (1, 2, 'laptop', 1, 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFO1ixElzHMaDp0IquJkB3+IP9J67GYepJcTE7ydbEyu'),
    (2, 3, 'broken', 1, 'ssh-rsa AAAA'); -- lost
INSERT INTO iam_oidc_id VALUES (1, 'https://accounts.google.com', '1044', 2);
INSERT INTO iam_saml_id VALUES (1, 'https://idp.example.org/shibboleth', 'mira@example.org', 2, 'urn:oid:1.3.6.1.4.1.5923.1.1.1.6');
-- The seed KRUGS4ZANFZSAYJAONSWKZBAMZXXEIDU, under the password "what seals the seeds".
INSERT INTO iam_totp_mfa (ID, ACCOUNT_ID, active, secret) VALUES (2, 3, 0, 'never confirmed'),
    (1, 6, 1, 'ckIOsTVnbqIMoFySLLvi1Ltte1oqBB0xC/4nJcEgRIxCJ4RdLO7Xi6kUM0606sPuAOShiRbK1iJK6Xtz8KmntZP14tQfnilGtOyX2w==');
INSERT INTO iam_aup (ID, url, description, last_update_time, sig_validity_days, aup_reminders_days)
    VALUES (1, 'https://example.org/aup', 'Rules', @then, 365, '30,15,1');
INSERT INTO iam_aup_signature SELECT ID, NOW() - INTERVAL 1 HOUR, ID, 1 FROM iam_account;
INSERT INTO iam_reg_request (ID, UUID, ACCOUNT_ID, STATUS, CREATIONTIME, notes) VALUES
    (1, UUID(), 2, 'APPROVED', @then, ''), (2, UUID(), 7, 'CONFIRMED', NOW(), 'I work with Mira'),
    (3, UUID(), 8, 'NEW', NOW(), ''); -- lost

-- Groups and roles.
INSERT INTO iam_group (ID, name, parent_group_id, DESCRIPTION) VALUES
    (3, 'cms/analysis/admin', 2, NULL), (1, 'cms', NULL, 'All of us'), (2, 'cms/analysis', 1, NULL);
UPDATE iam_group SET UUID = CONCAT('bbbbbbbb-0000-4000-8000-', LPAD(ID, 12, '0')), CREATIONTIME = @then, default_group = 0;
INSERT INTO iam_group_labels VALUES ('voms.role', NULL, NULL, 3), ('wlcg.optional-group', NULL, NULL, 3);
INSERT INTO iam_group_attrs VALUES ('quota', '10', 2);
INSERT INTO iam_account_group (account_id, group_id) VALUES (2, 1), (2, 2), (2, 3), (3, 1), (4, 1), (5, 1);
INSERT INTO iam_group_request (ID, UUID, ACCOUNT_ID, GROUP_ID, STATUS, NOTES) VALUES (1, UUID(), 3, 2, 'PENDING', 'For my thesis');
INSERT INTO iam_authority VALUES
    (1, 'ROLE_ADMIN'), (2, 'ROLE_USER'), (3, 'ROLE_READER'), (4, 'ROLE_GM:bbbbbbbb-0000-4000-8000-000000000002');
INSERT INTO iam_account_authority VALUES (1, 1), (1, 2), (2, 2), (2, 4), (3, 2), (3, 3);

-- Scopes and policies.
INSERT INTO system_scope (id, scope, description, restricted, default_scope) VALUES
    (1, 'openid', 'Sign in', 0, 1), (2, 'entitlements', 'Ours', 1, 0), (3, 'scim:write', 'Write', 0, 0), (4, 'telescope', 'Point it', 0, 1);
INSERT INTO iam_scope_policy (ID, description, rule, matching_policy, account_id) VALUES
    (1, 'All', 'PERMIT', 'EQ', NULL), (2, 'Not Mira', 'DENY', 'EQ', 2);
INSERT INTO iam_scope_policy_scope VALUES (2, 'telescope');
INSERT INTO iam_exchange_policy (ID, description, rule, origin_m_type, origin_m_param, dest_m_type, dest_m_param) VALUES
    (1, 'Portal to storage', 'PERMIT', 'BY_ID', 'portal', 'BY_ID', 'storage');
INSERT INTO iam_exchange_scope_policies VALUES ('openid', 'PERMIT', 'EQ', 1);

-- Clients.
INSERT INTO client_details (id, client_id, client_secret, allow_introspection, dynamically_registered, active) VALUES
    (1, 'client', 'secret', 1, 0, NULL), (2, 'portal', 'the-secret-of-the-portal-at-this-site', 0, 0, 1), (3, 'storage', 'tiny-secret', 1, 0, 1),
    (4, 'agent', 'the-secret-of-the-agent-at-this-site', 0, 1, 1), (5, 'retired', 'the-secret-of-a-retired-application', 0, 0, 0),
    (6, 'survey', 'the-secret-of-the-survey-at-this-site', 0, 0, 1);
UPDATE client_details SET client_name = client_id, token_endpoint_auth_method = 'SECRET_BASIC', created_at = @then, reuse_refresh_tokens = 1,
    access_token_validity_seconds = 3600, id_token_validity_seconds = 600, refresh_token_validity_seconds = 30 * 86400, upScopingEnabled = 1;
UPDATE client_details SET subject_type = 'PAIRWISE' WHERE id = 6;
INSERT INTO client_grant_type VALUES (1, 'client_credentials'), (2, 'authorization_code'), (2, 'refresh_token'), (3, 'client_credentials'),
    (4, 'authorization_code'), (4, 'refresh_token'), (5, 'client_credentials'), (6, 'authorization_code');
INSERT INTO client_response_type VALUES (2, 'code'), (4, 'code'), (6, 'code');
INSERT INTO client_redirect_uri VALUES (2, 'https://portal.example.org/back'), (4, 'http://localhost:4242'), (6, 'https://survey.example.org/back');
INSERT INTO client_post_logout_redirect_uri VALUES (2, 'https://portal.example.org/');
INSERT INTO client_contact VALUES (4, 'mira@example.org');
INSERT INTO client_scope VALUES (1, 'openid'), (2, 'openid'), (2, 'profile'), (2, 'offline_access'), (2, 'telescope'), (3, 'scim:read'),
    (3, 'iam:admin.read'), (4, 'openid'), (4, 'offline_access'), (5, 'openid'), (6, 'openid');
INSERT INTO client_last_used VALUES (2, CURDATE());
INSERT INTO iam_account_client VALUES (1, @then, 2, 4);
INSERT INTO whitelisted_site VALUES (1, 'admin', 'portal'), (2, 'admin', 'agent'); -- the second is lost
INSERT INTO whitelisted_site_scope SELECT 1, scope FROM client_scope WHERE owner_id = 2;
INSERT INTO whitelisted_site_scope VALUES (2, 'openid');
INSERT INTO approved_site (id, user_id, client_id, creation_date) VALUES (1, 'mira', 'survey', NOW());
INSERT INTO approved_site_scope VALUES (1, 'openid');
INSERT INTO pairwise_identifier VALUES (1, 'cccccccc-0000-4000-8000-000000000002', 'aaaaaaaa-0000-4000-8000-000000000002', 'survey.example.org');

-- Refresh tokens of the portal. The jti of each is its owner's user name.
INSERT INTO saved_user_auth (id, name) VALUES (1, 'mira'), (2, 'ended'), (3, 'tove'),
    (4, 'bert'), (5, 'gone'), (6, 'locked'); -- lost: older than the account, of an unknown user, of a suspended user
INSERT INTO authentication_holder (id, user_auth_id, approved, client_id) SELECT id, id, 1, 'portal' FROM saved_user_auth;
INSERT INTO authentication_holder_scope SELECT h.id, scope FROM authentication_holder h, client_scope WHERE owner_id = 2 AND scope != 'telescope';
INSERT INTO authentication_holder_request_parameter VALUES (1, 'aud', 'https://se.example.org'), (1, 'nonce', 'n');
INSERT INTO refresh_token
    SELECT id, CONCAT(@unsigned, REPLACE(TO_BASE64(CONCAT('{"jti":"', name, '"}')), '=', ''), '.'), @soon, id, 2 FROM saved_user_auth;
UPDATE refresh_token SET expiration = NOW() - INTERVAL 1 MINUTE WHERE id = 3;
INSERT INTO access_token (id, token_value, expiration, client_id) VALUES
    (1, 'eyJraWQiOiJyc2ExIiwiYWxnIjoiUlMyNTYifQ.eyJhdWQiOiJhZ2VudCIsImp0aSI6IjEifQ.c2lnbmF0dXJl', NULL, 4), (2, 'eyJh.eyJh.c2ln', @soon, 2);
UPDATE access_token SET token_value_hash = SHA2(token_value, 256);
INSERT INTO token_scope VALUES (1, 'registration-token'), (2, 'openid');

-- Of no use at another server.
INSERT INTO SPRING_SESSION_ATTRIBUTES VALUES ('s', 'context', X'ACED00057372273B0A5C22');
INSERT INTO iam_email_notification (ID, SUBJECT, BODY, DELIVERY_STATUS) VALUES (1, 'Hello', 'One line;\n-- Dump completed\n', 'PENDING');
INSERT INTO device_code (id, user_code) VALUES (1, 'ABC123');
INSERT INTO shedlock VALUES ('cleanup', NOW(3));
