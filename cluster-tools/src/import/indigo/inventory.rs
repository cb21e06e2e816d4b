//! The tables and columns of INDIGO IAM, up to its schema migration V128.

use crate::import::RowVerdict::{Altered, LeftBehind, NotCarried};
use crate::import::dump::SchemaInventory;

pub(super) const INVENTORY: SchemaInventory = SchemaInventory {
    imported: "\
        access_token: id token_value expiration token_type refresh_token_id client_id auth_holder_id id_token_id \
            approved_site_id token_value_hash; \
        approved_site: id user_id client_id creation_date access_date timeout_date whitelisted_site_id; \
        approved_site_scope: owner_id scope; \
        authentication_holder: id user_auth_id approved redirect_uri client_id; \
        authentication_holder_extension: owner_id extension val; \
        authentication_holder_request_parameter: owner_id param val; \
        authentication_holder_scope: owner_id scope; \
        client_contact: owner_id contact; \
        client_details: id client_description reuse_refresh_tokens dynamically_registered allow_introspection \
            id_token_validity_seconds client_id client_secret access_token_validity_seconds \
            refresh_token_validity_seconds application_type client_name token_endpoint_auth_method subject_type \
            policy_uri client_uri tos_uri jwks_uri jwks sector_identifier_uri user_info_signed_response_alg \
            user_info_encrypted_response_alg user_info_encrypted_response_enc id_token_signed_response_alg \
            id_token_encrypted_response_alg id_token_encrypted_response_enc token_endpoint_auth_signing_alg \
            default_max_age require_auth_time created_at clear_access_tokens_on_refresh code_challenge_method \
            device_code_validity_seconds active status_changed_on status_changed_by upscopingenabled \
            up_scoping_enabled; \
        client_grant_type: owner_id grant_type; \
        client_last_used: client_details_id last_used; \
        client_post_logout_redirect_uri: owner_id post_logout_redirect_uri; \
        client_redirect_uri: owner_id redirect_uri; \
        client_relying_party: client_details_id expiration entity_id; \
        client_response_type: owner_id response_type; \
        client_scope: owner_id scope; \
        iam_account: id active creationtime lastupdatetime password username uuid user_info_id confirmation_key \
            reset_key last_login_time end_time service_account; \
        iam_account_attrs: name val account_id; \
        iam_account_authority: account_id authority_id; \
        iam_account_client: id creation_time account_id client_id; \
        iam_account_group: account_id group_id creation_time end_time; \
        iam_account_labels: name prefix val account_id; \
        iam_address: id country formatted locality postalcode region streetaddress; \
        iam_aup: id creation_time description last_update_time name sig_validity_days text url aup_reminders_days; \
        iam_aup_signature: id signature_time account_id aup_id; \
        iam_authority: id auth; \
        iam_exchange_policy: id creation_time description last_update_time rule dest_m_param dest_m_type \
            origin_m_param origin_m_type; \
        iam_exchange_scope_policies: param rule type exchange_policy_id; \
        iam_group: id creationtime description lastupdatetime name uuid parent_group_id; \
        iam_group_attrs: name val group_id; \
        iam_group_labels: name prefix val group_id; \
        iam_group_request: id uuid account_id group_id status notes motivation creationtime lastupdatetime; \
        iam_oidc_id: id issuer subject account_id; \
        iam_reg_request: id uuid creationtime account_id status lastupdatetime notes; \
        iam_reg_request_labels: name prefix val request_id; \
        iam_revoked_at: hash_value exp expiration revoked_at; \
        iam_saml_id: id idpid userid account_id attribute_id; \
        iam_scope_policy: id creation_time description last_update_time rule account_id group_id matching_policy; \
        iam_scope_policy_scope: policy_id scope; \
        iam_ssh_key: id fingerprint label is_primary val account_id creation_time last_update_time; \
        iam_totp_mfa: id active secret creation_time last_update_time account_id; \
        iam_user_info: id birthdate email emailverified familyname gender givenname locale middlename nickname \
            phonenumber picture profile website zoneinfo address_id dtype affiliation; \
        iam_x509_cert: id subject_dn label is_primary account_id certificate issuer_dn creation_time \
            last_update_time proxy_id; \
        pairwise_identifier: id identifier sub sector_identifier; \
        refresh_token: id token_value expiration auth_holder_id client_id; \
        saved_user_auth: id name authenticated source_class; \
        schema_version: version_rank installed_rank version description type script checksum installed_by \
            installed_on execution_time success; \
        system_scope: id scope description icon restricted default_scope structured_param_description; \
        token_scope: owner_id scope; \
        whitelisted_site: id creator_user_id client_id; \
        whitelisted_site_scope: owner_id scope;",
    ignored_columns: &[
        (
            LeftBehind,
            "client settings that have no equivalent in Woad",
            "client_details.logo_uri client_details.initiate_login_uri client_details.software_statement \
             client_details.software_id client_details.software_version",
        ),
        (
            Altered,
            "these clients' request objects are not limited to this algorithm",
            "client_details.request_object_signing_alg",
        ),
        (
            LeftBehind,
            "accounts that were created at sign-in are not marked, and are not deleted when they are inactive",
            "iam_account.provisioned",
        ),
        (LeftBehind, "Woad never treats a phone number as verified", "iam_user_info.phonenumberverified"),
        (LeftBehind, "INDIGO IAM does not use this either", "iam_group.default_group system_scope.structured"),
    ],
    skipped_tables: &[
        (
            LeftBehind,
            "sign-ins that were in progress",
            "authorization_code device_code device_code_scope device_code_request_parameter spring_session \
             spring_session_attributes",
        ),
        (LeftBehind, "emails are not sent again", "iam_email_notification iam_notification_receiver"),
        (LeftBehind, "Woad does not store proxy certificates and their private keys", "iam_x509_proxy"),
        (LeftBehind, "Woad counts failed sign-ins from zero, so temporary lockouts end", "iam_account_login_lockout"),
        (
            LeftBehind,
            "the old server's own bookkeeping",
            "shedlock iam_totp_admin_key iam_totp_recovery_code iam_ext_authn iam_ext_authn_attr \
             saved_user_auth_authority saved_user_auth_info authentication_holder_authority \
             authentication_holder_resource_id authentication_holder_response_type",
        ),
        (
            LeftBehind,
            "client settings that have no equivalent in Woad",
            "client_authority client_claims_redirect_uri client_default_acr_value client_request_uri \
             client_resource",
        ),
        (
            NotCarried,
            "registrations at OpenID Federation providers are not imported: create an identity source for the \
             federation",
            "iam_federated_client",
        ),
        (
            LeftBehind,
            "these belong to the rows of iam_federated_client",
            "iam_federated_client_grant_type iam_federated_client_redirect_uri iam_federated_client_response_type \
             iam_federated_client_scope",
        ),
        (
            LeftBehind,
            "INDIGO IAM does not use these either",
            "address blacklisted_site saved_registered_client user_info resource_set resource_set_scope \
             permission permission_scope permission_ticket access_token_permissions policy policy_scope claim \
             claim_issuer claim_token_format claim_to_policy claim_to_permission_ticket",
        ),
    ],
};
