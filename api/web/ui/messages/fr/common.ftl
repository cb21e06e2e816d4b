# The layout shared by all pages.
common-logo = Logo : { $organisation }
common-errors = À vérifier :
common-try-later = Trop de tentatives. Réessayez dans { $duration }.
common-expired = Ce formulaire avait expiré. Saisissez de nouveau votre mot de passe.
common-busy = Le service est très sollicité. Réessayez dans un instant.
common-failed = Erreur :
list = { $items } et { $last }
common-help = Aide
common-returning = Retour à l’application
common-return = Continuer
common-privacy = Données personnelles
common-support = l’assistance
common-languages = Langue
common-optional = facultatif
