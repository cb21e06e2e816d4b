-- What the migrations after INDIGO IAM 1.14 change, as far as they are known.
INSERT INTO schema_version (version, script, installed_on, success) VALUES ('125', 'db.migration.mysql.V125__HashClientSecret', NOW(), 1);
UPDATE client_details SET client_secret = TO_BASE64(UNHEX(SHA2(client_secret, 256)));
ALTER TABLE access_token DROP token_value;
ALTER TABLE client_details CHANGE upScopingEnabled up_scoping_enabled boolean;
UPDATE client_details SET code_challenge_method = 'optional';
CREATE TABLE iam_federated_client (id bigint, client_id varchar(255));
CREATE TABLE iam_passkey (id bigint, account_id bigint);
CREATE TABLE iam_account_login_lockout (account_id bigint, failed_attempts int);
CREATE TABLE iam_cert_link_request (id bigint, account_id bigint);
CREATE TABLE translation_rule (id bigint, name varchar(255));
INSERT INTO iam_account_login_lockout VALUES (3, 1);
INSERT INTO translation_rule VALUES (1, 'groups'); -- lost
INSERT INTO iam_authority VALUES (5, 'ROLE_USER_MANAGER');
INSERT INTO iam_account_authority VALUES (2, 5); -- lost
