# The layout shared by all pages.
common-logo = Logo of { $organisation }
common-errors = Please check this:
common-try-later = Too many attempts. Try again in { $duration }.
common-expired = This form had expired. Please enter your password again.
common-busy = There is much to do right now. Please try again in a moment.
common-failed = Error:
list = { $items } and { $last }
common-help = Help
common-returning = Back to the application
common-return = Continue
common-privacy = Privacy
common-support = the help desk
common-languages = Language
common-optional = optional
