use std::fs;

use super::*;

/// Translates files with these names and contents, and checks that `woadctl` can parse every generated command.
fn translate_files(files: &[(&str, &str)]) -> Result<(String, String), String> {
    let dir = tempfile::tempdir().unwrap();
    let write = |(name, content): &(&str, &str)| {
        let path = dir.path().join(name);
        fs::write(&path, content).unwrap();
        path
    };
    let files: Vec<PathBuf> = files.iter().map(write).collect();
    let (node, steps) = translate(&files, None).map_err(|failure| failure.to_string())?;
    let dir_prefix = format!("{}/", dir.path().display());
    let script = render_script(&steps, super::ScriptStyle::Runnable).replace(&dir_prefix, "");
    for line in woadctl_lines(&script) {
        let argv = shlex::split(line).unwrap().into_iter().map(Into::into).collect();
        assert!(crate::cli::parse_args(argv, None).is_ok(), "{line}");
    }
    Ok((node, script))
}

fn woadctl_lines(script: &str) -> Vec<&str> {
    script.lines().filter(|line| line.starts_with("woadctl ")).collect()
}

/// The example for a first installation in INDIGO IAM's documentation.
const MINIMAL: &str = "\
IAM_JAVA_OPTS=-Dspring.profiles.active=prod,registration -Djava.security.egd=file:/dev/./urandom
IAM_HOST=iam.local.io
IAM_BASE_URL=https://iam.local.io
IAM_ISSUER=https://iam.local.io
IAM_USE_FORWARDED_HEADERS=true
IAM_KEY_STORE_LOCATION=file:/iam-keystore.jks
IAM_DB_HOST=db
IAM_DB_NAME=iam
IAM_DB_USERNAME=iam
IAM_DB_PASSWORD=s3cret
IAM_NOTIFICATION_FROM=iam@iam.local.io
IAM_NOTIFICATION_ADMIN_ADDRESS=iam-administrators@mail.example
IAM_MAIL_HOST=smtp.mail.example
";

#[test]
fn the_documented_environment_gives_a_node_and_a_realm() {
    let (node, script) = translate_files(&[("iam.env", MINIMAL)]).unwrap();
    let expected = [
        "woadctl realm create iam-local-io --issuer https://iam.local.io/ --requests-email \
         iam-administrators@mail.example --access-token-alg RS256 --email-language en --registration approval \
         --expiry-grace-days 7 --removal-days 23",
        "woadctl key import iam-local-io --file /iam-keystore.jks --signs rsa1",
    ];
    assert_eq!(woadctl_lines(&script), expected, "{script}");
    assert!(script.contains("--client-registration anyone") && !script.contains("s3cret"), "{script}");
    assert!(script.contains("\n#   woadctl exchange create iam-local-io --rule permit\n"), "{script}");
    let node: toml::Table = node.parse().unwrap();
    assert_eq!(node["https"]["listen"][0].as_str(), Some("0.0.0.0:443"));
    assert_eq!(node["peer"]["advertise"].as_str(), Some("iam.local.io:7443"));
    let email = ["host", "from", "security"].map(|key| node["mail"][key].as_str().unwrap_or_default());
    assert_eq!(email, ["smtp.mail.example", "iam@iam.local.io", "starttls"]);
}

#[test]
fn every_setting_is_reported_and_no_value_is_printed_needlessly() {
    let settings = indigo_setting::all().iter().filter(|setting| setting.name.starts_with(['I', 'V', 'S']));
    let names: Vec<&str> = settings.map(|setting| setting.name).collect();
    let lines = names.iter().map(|name| {
        let value = match *name {
            "IAM_ISSUER" | "IAM_BASE_URL" => "https://iam.example.org/".to_owned(),
            "IAM_HOST" => "iam.example.org".to_owned(),
            name => format!("s3cret-{name}"),
        };
        format!("{name}={value}\n")
    });
    let (_, script) = translate_files(&[("iam.env", &lines.collect::<String>())]).unwrap();
    for name in names {
        let mentions_name =
            |line: &str| line.starts_with("# - ") && line.split([' ', ',', '(', ')']).any(|word| word == name);
        assert!(script.lines().any(mentions_name), "{name}: {script}");
        let is_secret = ["PASSWORD", "SECRET"].iter().any(|part| name.contains(part));
        assert!(!is_secret || !script.contains(&format!("s3cret-{name}")), "{name}");
    }
}

#[test]
fn settings_become_options_of_the_realm() {
    let settings = "IAM_ISSUER=https://iam.example.org\nIAM_BASE_URL=https://${IAM_HOST}:8443\nIAM_HOST=login.example.org\n\
                    IAM_ORGANISATION_NAME=\"PanDA's DOMA\"\nIAM_JWT_DEFAULT_PROFILE=wlcg\nIAM_ACCESS_TOKEN_INCLUDE_NBF=true\n\
                    IAM_DEFAULT_ACCESS_TOKEN_VALIDITY_SECONDS=43200\nIAM_CLIENT_REGISTRATION_ALLOW_FOR=ANYONE\n\
                    IAM_CLIENT_REGISTRATION_ENABLE=false\nIAM_AARC_PROFILE_URN_DELEGATED_NAMESPACE=example.org\n\
                    IAM_KEY_STORE_LOCATION=file:///etc/iam/k.jwks\nIAM_JWK_DEFAULT_KEY_ID=k1\n\
                    IAM_SCIM_INCLUDE_AUTHORITIES=true\nIAM_SCIM_INCLUDE_MANAGED_GROUPS=true\n";
    let (node, script) = translate_files(&[("iam.env", settings)]).unwrap();
    let expected = "woadctl realm create panda-s-doma --issuer https://iam.example.org/ --host iam.example.org \
                    --host login.example.org:8443 --display-name \"PanDA's DOMA\" --default-profile wlcg --include-nbf \
                    --access-token-seconds 43200 --max-access-token-seconds 43200 --client-registration nobody \
                    --access-token-alg RS256 --entitlement-namespace urn:geant:example.org \
                    --scim-include 'authorities managed-groups' --expiry-grace-days 7 --removal-days 23";
    assert_eq!(woadctl_lines(&script), [expected, "woadctl key import panda-s-doma --file /etc/iam/k.jwks --signs k1"]);
    assert!(node.contains("\"0.0.0.0:443\""), "{node}");
}

/// INDIGO IAM's documentation puts these in a separate file, `application-registration.yml`.
#[test]
fn registration_settings_are_translated() {
    const FORM: &str = "\
iam:
  registration:
    show-registration-button-in-login-page: true
    fields:
      notes:
        field-behaviour: OPTIONAL
      affiliation:
        read-only: false
        field-behaviour: mandatory
    default-groups:
      - name: cms
        enrollment: INSERT
      - name: cms/users
        enrollment: INSERT
";
    let variables = "IAM_HOST=iam.example.org\nSPRING_PROFILES_ACTIVE=registration\n";
    let (_, script) = translate_files(&[("iam.env", variables), ("application.yml", FORM)]).unwrap();
    let expected_options = "--registration approval --profile-fields 'notes=optional affiliation=mandatory' --default-groups 'cms, cms/users'";
    assert!(woadctl_lines(&script)[0].contains(expected_options), "{script}");
    let external_auth_variables = format!("{variables}IAM_REGISTRATION_REQUIRE_EXTERNAL_AUTHENTICATION=true\n");
    let (_, script) = translate_files(&[("iam.env", &external_auth_variables)]).unwrap();
    assert!(
        !woadctl_lines(&script)[0].contains("--registration ") && script.contains("registration is off"),
        "{script}"
    );
}

/// INDIGO IAM counts the period before removal (`--removal-days`) from the end time; Woad counts it from the
/// suspension.
#[test]
fn accounts_expire_on_the_same_days_as_before() {
    for (settings, options) in [
        ("ACCOUNT_LIFETIME_DAYS=0", Some("--expiry-grace-days 7 --removal-days 23")),
        ("ACCOUNT_SUSPENSION_GRACE_PERIOD_DAYS=0", Some("--removal-days 30")),
        ("ACCOUNT_SUSPENSION_GRACE_PERIOD_DAYS=40", Some("--expiry-grace-days 40 --removal-days 1")),
        ("REMOVE_EXPIRED_ACCOUNTS=false", Some("--expiry-grace-days 7")),
        ("ACCOUNT_REMOVAL_GRACE_PERIOD_DAYS=many", Some("--expiry-grace-days 7 --removal-days 23")),
        ("EXPIRED_ACCOUNT_TASK_ENABLED=false", None),
    ] {
        let env_file = format!("IAM_HOST=iam.example.org\nIAM_LIFECYCLE_{settings}\n");
        let (_, script) = translate_files(&[("iam.env", &env_file)]).unwrap();
        let command = woadctl_lines(&script)[0];
        match options {
            Some(options) => assert!(command.ends_with(&format!(" RS256 {options}")), "{settings}: {command}"),
            None => {
                assert!(!command.contains("days") && script.contains("Woad always enforces the end time"), "{script}");
            }
        }
        assert_eq!(script.contains("must be a number up to 36525 in Woad"), settings.ends_with("many"), "{script}");
    }
}

#[test]
fn vo_is_created_with_its_certificate() {
    let settings = "IAM_HOST=iam.example.org\nVOMS_AA_VONAME=cms\nVOMS_AA_PORT=8080\n\
                    VOMS_AA_TLS_CERTIFICATE_PATH=/certs/hostcert.pem\nVOMS_AA_TLS_PRIVATE_KEY_PATH=/certs/hostkey.pem\n";
    let (node, script) = translate_files(&[("voms.env", settings)]).unwrap();
    let expected = "woadctl voms create iam-example-org cms --host iam.example.org --port 15000 \
                    --certificate /certs/hostcert.pem --key /certs/hostkey.pem --short-fqans";
    assert_eq!(woadctl_lines(&script).last(), Some(&expected));
    assert!(node.contains("[voms]\ncertificate = \"/certs/hostcert.pem\"\nkey = \"/certs/hostkey.pem\"\n"), "{node}");
}

#[test]
fn yaml_files_add_settings_and_can_reference_variables() {
    let env = "IAM_HOST=iam.example.org\nIAM_CILOGON_SECRET=s3cret\n";
    let yaml = "iam:\n  baseUrl: https://${IAM_HOST}\n  organisation:\n    name: Example\noidc:\n  providers:\n  \
                - name: cilogon\n    client:\n      clientSecret: ${IAM_CILOGON_SECRET}\n";
    let (_, script) = translate_files(&[("iam.env", env), ("application-oidc.yml", yaml)]).unwrap();
    let expected = "woadctl realm create example --issuer https://iam.example.org/ --display-name Example";
    assert!(woadctl_lines(&script)[0].starts_with(expected), "{script}");
    assert!(script.contains("provider 1 of oidc.providers has no name, issuer or client ID"), "{script}");
    assert!(
        script.contains("referenced by other settings (IAM_CILOGON_SECRET)\n") && !script.contains("s3cret"),
        "{script}"
    );
}

#[test]
fn providers_become_identity_sources_with_indigos_redirect_uri() {
    let yaml = "oidc:\n  providers:\n  - name: cilogon\n    issuer: https://cilogon.org\n    client:\n      clientId: ours\n      \
                clientSecret: s3cret\n      scope: openid,email\n";
    let env = format!("{MINIMAL}IAM_OIDC_JIT_ACCOUNT_PROVISIONING_ENABLED=true\n");
    let (_, script) = translate_files(&[("iam.env", &env), ("application-oidc.yml", yaml)]).unwrap();
    let expected = " cilogon --preset oidc --untested --client-secret-file cilogon.secret --issuer https://cilogon.org --client-id ours \
                    --scopes 'openid email' --callback indigo-without-iss --jit create --reauth-interval 0";
    assert!(
        woadctl_lines(&script).iter().any(|line| line.ends_with(expected)) && !script.contains("s3cret"),
        "{script}"
    );
}

#[test]
fn saml_becomes_one_identity_source_with_indigos_entity_id_and_key() {
    let env = format!(
        "{MINIMAL}IAM_SAML_ENTITY_ID=urn:iam:vo\nIAM_SAML_KEYSTORE=file:///keys/saml.jks\nIAM_SAML_KEYSTORE_PASSWORD=s3cret\n\
         IAM_SAML_IDP_METADATA=http://mds.example.org/all.xml\nIAM_SAML_METADATA_REQUIRE_SIRTFI=true\n"
    );
    let (_, script) = translate_files(&[("iam.env", &env)]).unwrap();
    let expected = " saml --untested --saml-key-file saml-key.pem --preset edugain --metadata-certificates-file metadata-signers.pem \
                    --metadata-urls https://mds.example.org/all.xml --entity-id urn:iam:vo \
                    --id-from 'eduPersonUniqueId eduPersonTargetedId eduPersonPrincipalName' --name-id transient \
                    --categories sirtfi --trust-emails false --reauth-interval 0";
    assert!(woadctl_lines(&script).iter().any(|line| line.ends_with(expected)), "{script}");
    assert!(script.contains("/keys/saml.jks") && !script.contains("s3cret"), "{script}");
}

#[test]
fn docker_compose_passes_variables_through() {
    let compose = "services:\n  iam:\n    env_file: more.env\n    environment:\n      IAM_HOST: ${IAM_HOST}\n      \
                   IAM_ISSUER: https://${IAM_HOST}\n";
    let (_, script) = translate_files(&[(".env", "IAM_HOST=iam.example.org\n"), ("compose.yml", compose)]).unwrap();
    assert!(woadctl_lines(&script)[0].contains(" --issuer https://iam.example.org/ "), "{script}");
    assert!(script.contains("# - compose.yml refers to the file more.env"), "{script}");
}

#[test]
fn references_are_resolved_in_every_syntax() {
    for (settings, created) in [
        ("IAM_BASE_URL=https://$IAM_HOST", "iam-example-org --issuer https://iam.example.org/"),
        ("IAM_BASE_URL=\"https://$(IAM_HOST)\"", "iam-example-org --issuer https://iam.example.org/"),
        ("IAM_BASE_URL=https://${PUBLIC:-${IAM_HOST}}", "iam-example-org --issuer https://iam.example.org/"),
        (
            "IAM_ORGANISATION_NAME='US$IAM_HOST'",
            "us-iam-host --issuer https://iam.example.org/ --display-name 'US$IAM_HOST'",
        ),
        ("IAM_ORGANISATION_NAME=  # shown on the pages", "iam-example-org --issuer https://iam.example.org/ --access"),
        ("IAM_ORGANISATION_NAME=${ORG:?name the VO}", "iam-example-org --issuer https://iam.example.org/ --access"),
    ] {
        let (_, script) = translate_files(&[("iam.env", &format!("IAM_HOST=iam.example.org\n{settings}\n"))]).unwrap();
        assert!(
            woadctl_lines(&script)[0].starts_with(&format!("woadctl realm create {created}")),
            "{settings}: {script}"
        );
        let error =
            "IAM_ORGANISATION_NAME (iam.env:2) refers to ORG, which none of these files defines, and was not read";
        assert_eq!(script.contains(error), settings.contains("ORG:"), "{script}");
    }
}

#[test]
fn required_actions_are_reported_with_their_line() {
    let settings = "IAM_ISSUER=http://iam.example.org\nIAM_LOGO_HEIGTH=150\nIAM_DB_PASSWORD=pwd\nIAM_NEW_THING=1\nTZ=UTC\n\
                    IAM_KEY_STORE_LOCATION=classpath:keystore.jwks\nIAM_DEFAULT_REFRESH_TOKEN_VALIDITY_SECONDS=-1\n\
                    IAM_JWK_DEFAULT_JWS_ALGORITHM=PS512\nIAM_TOTP_MFA_PASSWORD_TO_ENCRYPT_AND_DECRYPT=define_me_please\n";
    let (_, script) = translate_files(&[("iam.env", settings)]).unwrap();
    for note in [
        "IAM_ISSUER (iam.env:1) uses http, which Woad does not serve",
        "IAM_LOGO_HEIGTH (iam.env:2) is not an INDIGO IAM setting; did you mean IAM_LOGO_HEIGHT?",
        "IAM_DB_PASSWORD (iam.env:3) is a publicly known example value",
        "IAM_NEW_THING (iam.env:4) is not a known setting",
        "not an INDIGO IAM setting (TZ)",
        "IAM_KEY_STORE_LOCATION (iam.env:6) is the keystore that ships with INDIGO IAM",
        "IAM_DEFAULT_REFRESH_TOKEN_VALIDITY_SECONDS (iam.env:7) must be a number from 1 to 34560000 in Woad",
        "IAM_JWK_DEFAULT_JWS_ALGORITHM (iam.env:8) must be one of RS256, ES256 in Woad",
        "IAM_TOTP_MFA_PASSWORD_TO_ENCRYPT_AND_DECRYPT (iam.env:9) is a publicly known example value",
    ] {
        assert!(script.contains(&format!("# - {note}")), "{note}: {script}");
    }
    assert_eq!(woadctl_lines(&script).len(), 1, "{script}");
}

#[test]
fn invalid_issuer_is_reported_by_name_and_not_quoted() {
    for (settings, reason) in [
        ("TZ=UTC", "define none of IAM_ISSUER, IAM_BASE_URL and IAM_HOST"),
        ("IAM_ISSUER=https://a.example/iam", "IAM_ISSUER (iam.env:1) has a path"),
        ("IAM_ISSUER=https://ann:s3cret@a.example/", "IAM_ISSUER (iam.env:1) must not contain a user name or password"),
        ("IAM_ISSUER=s3cret word", "IAM_ISSUER (iam.env:1) is not a URL such as"),
    ] {
        let text = translate_files(&[("iam.env", settings)]).unwrap_err();
        assert!(
            text.contains(reason)
                || text.replace("/tmp/", "").contains(reason.split_once(") ").map_or(reason, |(_, reason)| reason)),
            "{text}"
        );
        assert!(!text.contains("s3cret"), "{text}");
    }
}
