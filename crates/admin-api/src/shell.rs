//! The environment variables that `woadctl demo` writes for a shell. A node may be started from that shell too, and
//! must not treat these variables as settings.

/// Declares the variables with their names.
macro_rules! variables {
    ($($variable:ident $name:literal)*) => {
        /// An environment variable for the shell in which a user tries the demo.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[expect(missing_docs, reason = "each variant is the environment variable of that name")]
        pub enum ShellVariable {
            $($variable,)*
        }

        impl ShellVariable {
            /// All variables.
            pub const ALL: &[Self] = &[$(Self::$variable),*];

            /// Returns the variable's name.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$variable => $name,)*
                }
            }
        }
    };
}

variables! {
    Url1 "WOAD_URL_1"
    Url2 "WOAD_URL_2"
    Url3 "WOAD_URL_3"
    Ca "WOAD_CA"
    Realm "WOAD_REALM"
    ClientId "WOAD_CLIENT_ID"
    ClientSecret "WOAD_CLIENT_SECRET"
    AdminToken "WOAD_ADMIN_TOKEN"
    OperatorToken "WOAD_OPERATOR_TOKEN"
    ApplicationId "WOAD_APPLICATION_ID"
    TestUser "WOAD_TEST_USER"
    TestPassword "WOAD_TEST_PASSWORD"
    SignInUrl "WOAD_SIGN_IN_URL"
    AdminUser "WOAD_ADMIN_USER"
    AdminPassword "WOAD_ADMIN_PASSWORD"
    ConsoleUrl "WOAD_CONSOLE_URL"
    Bundle "WOAD_BUNDLE"
    Dir "WOAD_DIR"
    VomsHost "WOAD_VOMS_HOST"
    VomsPort "WOAD_VOMS_PORT"
    VomsVo "WOAD_VOMS_VO"
    VomsDir "WOAD_VOMS_DIR"
    Pid1 "WOAD_PID_1"
    Pid2 "WOAD_PID_2"
    Pid3 "WOAD_PID_3"
}

impl ShellVariable {
    /// The variables that hold the nodes' URLs, in node order.
    pub const URLS: [Self; 3] = [Self::Url1, Self::Url2, Self::Url3];
    /// The variables that hold the nodes' process IDs, in node order.
    pub const PIDS: [Self; 3] = [Self::Pid1, Self::Pid2, Self::Pid3];
}
