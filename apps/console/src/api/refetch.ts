import { useQueryClient } from '@tanstack/react-query'
import type { paths } from './schema.js'

/** Returns options for a dialog's mutation. On success, they refetch the list at `path` and close the dialog. */
export const useRefetchAndClose = (path: keyof paths, onClose: () => void) => {
  const queryClient = useQueryClient()
  return {
    onSuccess: () => {
      void queryClient.invalidateQueries({ queryKey: ['get', path] })
      onClose()
    },
  }
}
