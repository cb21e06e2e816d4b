-- The tables of INDIGO IAM 1.14 by the names and kinds of their columns. Keys and constraints are left out, so that rows can be wrong.
CREATE TABLE access_token (id bigint, token_value text, expiration timestamp NULL, token_type varchar(255), refresh_token_id bigint,
    client_id bigint, auth_holder_id bigint, id_token_id bigint, approved_site_id bigint, token_value_hash char(64));
CREATE TABLE access_token_permissions (access_token_id bigint, permission_id bigint);
CREATE TABLE address (id bigint, formatted varchar(255), street_address varchar(255), locality varchar(255), region varchar(255),
    postal_code varchar(255), country varchar(255));
CREATE TABLE approved_site (id bigint, user_id varchar(255), client_id varchar(255), creation_date timestamp NULL,
    access_date timestamp NULL, timeout_date timestamp NULL, whitelisted_site_id bigint);
CREATE TABLE approved_site_scope (owner_id bigint, scope varchar(255));
CREATE TABLE authentication_holder (id bigint, user_auth_id bigint, approved boolean, redirect_uri varchar(255),
    client_id varchar(255));
CREATE TABLE authentication_holder_authority (owner_id bigint, authority varchar(255));
CREATE TABLE authentication_holder_extension (owner_id bigint, extension varchar(255), val varchar(255));
CREATE TABLE authentication_holder_request_parameter (owner_id bigint, param varchar(255), val varchar(255));
CREATE TABLE authentication_holder_resource_id (owner_id bigint, resource_id varchar(255));
CREATE TABLE authentication_holder_response_type (owner_id bigint, response_type varchar(255));
CREATE TABLE authentication_holder_scope (owner_id bigint, scope varchar(255));
CREATE TABLE authorization_code (id bigint, code varchar(255), auth_holder_id bigint, expiration timestamp NULL);
CREATE TABLE blacklisted_site (id bigint, uri varchar(255));
CREATE TABLE claim (id bigint, name varchar(255), friendly_name varchar(255), claim_type varchar(255), claim_value varchar(255));
CREATE TABLE claim_issuer (owner_id bigint, issuer varchar(255));
CREATE TABLE claim_to_permission_ticket (permission_ticket_id bigint, claim_id bigint);
CREATE TABLE claim_to_policy (policy_id bigint, claim_id bigint);
CREATE TABLE claim_token_format (owner_id bigint, claim_token_format varchar(255));
CREATE TABLE client_authority (owner_id bigint, authority varchar(255));
CREATE TABLE client_claims_redirect_uri (owner_id bigint, redirect_uri varchar(255));
CREATE TABLE client_contact (owner_id bigint, contact varchar(255));
CREATE TABLE client_default_acr_value (owner_id bigint, default_acr_value varchar(255));
CREATE TABLE client_details (id bigint, client_description varchar(255), reuse_refresh_tokens boolean, dynamically_registered boolean,
    allow_introspection boolean, id_token_validity_seconds bigint, client_id varchar(255), client_secret text,
    access_token_validity_seconds bigint, refresh_token_validity_seconds bigint, application_type varchar(255),
    client_name varchar(255), token_endpoint_auth_method varchar(255), subject_type varchar(255), logo_uri text, policy_uri text,
    client_uri text, tos_uri text, jwks_uri text, jwks text, sector_identifier_uri text, request_object_signing_alg varchar(255),
    user_info_signed_response_alg varchar(255), user_info_encrypted_response_alg varchar(255),
    user_info_encrypted_response_enc varchar(255), id_token_signed_response_alg varchar(255),
    id_token_encrypted_response_alg varchar(255), id_token_encrypted_response_enc varchar(255),
    token_endpoint_auth_signing_alg varchar(255), default_max_age bigint, require_auth_time boolean, created_at timestamp NULL,
    initiate_login_uri varchar(255), clear_access_tokens_on_refresh boolean, software_statement text,
    code_challenge_method varchar(255), software_id text, software_version text, device_code_validity_seconds bigint, active boolean,
    status_changed_on timestamp NULL, status_changed_by varchar(36), upScopingEnabled boolean);
CREATE TABLE client_grant_type (owner_id bigint, grant_type varchar(255));
CREATE TABLE client_last_used (client_details_id bigint, last_used date);
CREATE TABLE client_post_logout_redirect_uri (owner_id bigint, post_logout_redirect_uri varchar(255));
CREATE TABLE client_redirect_uri (owner_id bigint, redirect_uri varchar(255));
CREATE TABLE client_relying_party (client_details_id bigint, expiration timestamp NULL, entity_id varchar(255));
CREATE TABLE client_request_uri (owner_id bigint, request_uri varchar(255));
CREATE TABLE client_resource (owner_id bigint, resource_id varchar(255));
CREATE TABLE client_response_type (owner_id bigint, response_type varchar(255));
CREATE TABLE client_scope (owner_id bigint, scope varchar(255));
CREATE TABLE device_code (id bigint, device_code varchar(255), user_code varchar(255), expiration timestamp NULL,
    client_id varchar(255), approved boolean, auth_holder_id bigint);
CREATE TABLE device_code_request_parameter (owner_id bigint, param varchar(255), val varchar(255));
CREATE TABLE device_code_scope (owner_id bigint, scope varchar(255));
CREATE TABLE iam_account (ID bigint, active boolean, CREATIONTIME datetime, LASTUPDATETIME datetime, PASSWORD varchar(255),
    USERNAME varchar(255), UUID varchar(255), user_info_id bigint, confirmation_key varchar(255), reset_key varchar(255),
    provisioned boolean, last_login_time datetime, end_time datetime, service_account boolean);
CREATE TABLE iam_account_attrs (NAME varchar(255), val varchar(255), account_id bigint);
CREATE TABLE iam_account_authority (account_id bigint, authority_id bigint);
CREATE TABLE iam_account_client (id bigint, creation_time datetime, account_id bigint, client_id bigint);
CREATE TABLE iam_account_group (account_id bigint, group_id bigint, creation_time datetime, end_time datetime);
CREATE TABLE iam_account_labels (NAME varchar(255), PREFIX varchar(255), val varchar(255), account_id bigint);
CREATE TABLE iam_address (ID bigint, COUNTRY varchar(255), FORMATTED varchar(255), LOCALITY varchar(255), POSTALCODE varchar(255),
    REGION varchar(255), STREETADDRESS varchar(255));
CREATE TABLE iam_aup (ID bigint, creation_time datetime, description varchar(255), last_update_time datetime, name varchar(255),
    sig_validity_days bigint, text text, url varchar(255), aup_reminders_days varchar(128));
CREATE TABLE iam_aup_signature (ID bigint, signature_time datetime, account_id bigint, aup_id bigint);
CREATE TABLE iam_authority (ID bigint, auth varchar(255));
CREATE TABLE iam_email_notification (ID bigint, UUID varchar(255), NOTIFICATION_TYPE varchar(255), SUBJECT varchar(255), BODY text,
    CREATION_TIME timestamp NULL, DELIVERY_STATUS varchar(255), LAST_UPDATE timestamp NULL, REQUEST_ID bigint);
CREATE TABLE iam_exchange_policy (ID bigint, creation_time datetime, description varchar(255), last_update_time datetime,
    rule varchar(255), dest_m_param varchar(255), dest_m_type varchar(255), origin_m_param varchar(255), origin_m_type varchar(255));
CREATE TABLE iam_exchange_scope_policies (param varchar(255), rule varchar(255), type varchar(255), exchange_policy_id bigint);
CREATE TABLE iam_ext_authn (id bigint, authentication_time datetime, expiration_time datetime, saved_authn_id bigint,
    type varchar(255));
CREATE TABLE iam_ext_authn_attr (id bigint, name varchar(255), `value` varchar(255), details_id bigint);
CREATE TABLE iam_group (ID bigint, CREATIONTIME datetime, DESCRIPTION varchar(255), LASTUPDATETIME datetime, name varchar(255),
    UUID varchar(255), parent_group_id bigint, default_group boolean);
CREATE TABLE iam_group_attrs (NAME varchar(255), val varchar(255), group_id bigint);
CREATE TABLE iam_group_labels (NAME varchar(255), PREFIX varchar(255), val varchar(255), group_id bigint);
CREATE TABLE iam_group_request (ID bigint, UUID varchar(255), ACCOUNT_ID bigint, GROUP_ID bigint, STATUS varchar(255), NOTES text,
    MOTIVATION text, CREATIONTIME timestamp NULL, LASTUPDATETIME timestamp NULL);
CREATE TABLE iam_notification_receiver (ID bigint, NOTIFICATION_ID bigint, EMAIL_ADDRESS varchar(255));
CREATE TABLE iam_oidc_id (ID bigint, ISSUER varchar(255), SUBJECT varchar(255), account_id bigint);
CREATE TABLE iam_reg_request (ID bigint, UUID varchar(255), CREATIONTIME timestamp NULL, ACCOUNT_ID bigint, STATUS varchar(255),
    LASTUPDATETIME timestamp NULL, notes text);
CREATE TABLE iam_reg_request_labels (NAME varchar(255), PREFIX varchar(255), val varchar(255), request_id bigint);
CREATE TABLE iam_revoked_at (hash_value char(64), exp timestamp NULL);
CREATE TABLE iam_saml_id (ID bigint, IDPID varchar(255), USERID varchar(255), account_id bigint, attribute_id varchar(255));
CREATE TABLE iam_scope_policy (ID bigint, creation_time datetime, description varchar(255), last_update_time datetime,
    rule varchar(255), account_id bigint, group_id bigint, matching_policy varchar(255));
CREATE TABLE iam_scope_policy_scope (policy_id bigint, scope varchar(255));
CREATE TABLE iam_ssh_key (ID bigint, fingerprint varchar(255), LABEL varchar(255), is_primary boolean, val text, ACCOUNT_ID bigint,
    creation_time datetime, last_update_time datetime);
CREATE TABLE iam_totp_admin_key (id int, admin_mfa_key varchar(255));
CREATE TABLE iam_totp_mfa (ID bigint, active boolean, secret varchar(255), creation_time datetime, last_update_time datetime,
    ACCOUNT_ID bigint);
CREATE TABLE iam_totp_recovery_code (ID bigint, code varchar(255), totp_mfa_id bigint);
CREATE TABLE iam_user_info (ID bigint, BIRTHDATE varchar(255), EMAIL varchar(255), EMAILVERIFIED boolean, FAMILYNAME varchar(255),
    GENDER varchar(255), GIVENNAME varchar(255), LOCALE varchar(255), MIDDLENAME varchar(255), NICKNAME varchar(255),
    PHONENUMBER varchar(255), PHONENUMBERVERIFIED boolean, PICTURE varchar(255), PROFILE varchar(255), WEBSITE varchar(255),
    ZONEINFO varchar(255), ADDRESS_ID bigint, DTYPE varchar(255), affiliation varchar(128));
CREATE TABLE iam_x509_cert (ID bigint, subject_dn varchar(255), LABEL varchar(255), is_primary boolean, ACCOUNT_ID bigint,
    CERTIFICATE text, issuer_dn varchar(255), creation_time datetime, last_update_time datetime, proxy_id bigint);
CREATE TABLE iam_x509_proxy (ID bigint, CHAIN text, exp_time datetime);
CREATE TABLE pairwise_identifier (id bigint, identifier varchar(255), sub varchar(255), sector_identifier varchar(255));
CREATE TABLE permission (id bigint, resource_set_id bigint);
CREATE TABLE permission_scope (owner_id bigint, scope varchar(255));
CREATE TABLE permission_ticket (id bigint, ticket varchar(255), permission_id bigint, expiration timestamp NULL);
CREATE TABLE policy (id bigint, name varchar(255), resource_set_id bigint);
CREATE TABLE policy_scope (owner_id bigint, scope varchar(255));
CREATE TABLE refresh_token (id bigint, token_value text, expiration timestamp NULL, auth_holder_id bigint, client_id bigint);
CREATE TABLE resource_set (id bigint, name varchar(255), uri varchar(255), icon_uri varchar(255), rs_type varchar(255),
    owner varchar(255), client_id varchar(255));
CREATE TABLE resource_set_scope (owner_id bigint, scope varchar(255));
CREATE TABLE saved_registered_client (id bigint, issuer varchar(255), registered_client varchar(255));
CREATE TABLE saved_user_auth (id bigint, name varchar(255), authenticated boolean, source_class varchar(255));
CREATE TABLE saved_user_auth_authority (owner_id bigint, authority varchar(255));
CREATE TABLE saved_user_auth_info (owner_id bigint, info_key varchar(255), info_val varchar(255));
CREATE TABLE schema_version (installed_rank int, version varchar(255), description varchar(255), type varchar(255),
    script varchar(255), checksum int, installed_by varchar(255), installed_on timestamp NULL, execution_time int, success boolean);
CREATE TABLE shedlock (name varchar(64), lock_until timestamp(3) NULL);
CREATE TABLE SPRING_SESSION (PRIMARY_ID char(36), SESSION_ID char(36), PRINCIPAL_NAME varchar(100));
CREATE TABLE SPRING_SESSION_ATTRIBUTES (SESSION_PRIMARY_ID char(36), ATTRIBUTE_NAME varchar(200), ATTRIBUTE_BYTES blob);
CREATE TABLE system_scope (id bigint, scope varchar(255), description varchar(255), icon varchar(255), restricted boolean,
    default_scope boolean, structured boolean, structured_param_description varchar(255));
CREATE TABLE token_scope (owner_id bigint, scope varchar(255));
CREATE TABLE user_info (id bigint, sub varchar(255), preferred_username varchar(255), name varchar(255), given_name varchar(255),
    family_name varchar(255), middle_name varchar(255), nickname varchar(255), profile varchar(255), picture varchar(255),
    website varchar(255), email varchar(255), email_verified boolean, gender varchar(255), zone_info varchar(255), locale varchar(255),
    phone_number varchar(255), phone_number_verified boolean, address_id varchar(255), updated_time varchar(255),
    birthdate varchar(255), src varchar(255));
CREATE TABLE whitelisted_site (id bigint, creator_user_id varchar(255), client_id varchar(255));
CREATE TABLE whitelisted_site_scope (owner_id bigint, scope varchar(255));
